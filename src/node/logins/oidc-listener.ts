import type { IncomingMessage, ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { CredentialsError } from '../../auth/credentials-error.ts';

export const callbackPath = '/oidc/callback';

export interface OidcListener {
  readonly port: number;
  /** Waits for the browser callback that has this state. Any other request is rejected and has no effect. */
  callback(state: string): Promise<URLSearchParams>;
  /** Shows the result of the login in the browser, and frees the port. */
  close(text: string, status: number): void;
}

/** Listens on 127.0.0.1 for the redirect from the identity provider. */
export async function listenForOidc(port: number): Promise<OidcListener> {
  let expected: { readonly state: string; resolve(fields: URLSearchParams): void } | undefined;
  let browser: ServerResponse | undefined;
  const server = process.getBuiltinModule('node:http').createServer(async (request, response) => {
    const fields = await fieldsOf(request).catch(() => undefined);
    if (fields === undefined) return show(response, 'Not found.', 404);
    if (browser !== undefined || expected === undefined || fields.get('state') !== expected.state) {
      return show(
        response,
        'This page belongs to another login. Open the newest link from your terminal.',
        400,
      );
    }
    browser = response;
    expected.resolve(fields);
  });
  await new Promise<void>((resolve, reject) => {
    server.listen(port, '127.0.0.1', resolve).on('error', ({ code }: NodeJS.ErrnoException) => {
      reject(
        oidcFailure(`cannot listen on port ${port} (${code}); end the other login, or pass another "port"`),
      );
    });
  });
  return {
    port: (server.address() as AddressInfo).port,
    callback: state =>
      new Promise(resolve => {
        expected = { state, resolve };
      }),
    close(text, status) {
      server.close();
      // Browsers open connections that they never use. Those would keep the process alive.
      if (browser === undefined || browser.destroyed) return server.closeAllConnections();
      browser.once('close', () => server.closeAllConnections());
      show(browser, text, status);
    },
  };
}

/**
 * Returns a login error that the session does not retry, so that the user is not prompted again
 * automatically.
 */
export function oidcFailure(why: string, cause?: unknown): CredentialsError {
  return new CredentialsError(`oidc: ${why}`, { code: 'LOGIN_FAILED', remedy: 'none', cause });
}

/**
 * Returns the query parameters of a callback, or its form fields if the mount uses the response mode
 * `form_post`.
 */
async function fieldsOf(request: IncomingMessage): Promise<URLSearchParams | undefined> {
  const { pathname, searchParams } = new URL(request.url ?? '', 'http://localhost');
  if (pathname !== callbackPath) return undefined;
  if (request.method !== 'POST') return searchParams;
  let form = '';
  for await (const chunk of request) {
    form += chunk;
    if (form.length > 65_536) return undefined;
  }
  return new URLSearchParams(form);
}

function show(response: ServerResponse, text: string, status: number): void {
  const headers = {
    'content-type': 'text/plain; charset=utf-8',
    'cache-control': 'no-store',
    connection: 'close',
  };
  response.writeHead(status, headers).end(`${text}\n`);
}
