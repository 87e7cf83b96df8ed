import type { WireResponse } from '../wire/message.ts';
import { errorsReply, redirectReply } from '../wire/reply.ts';
import { UnsupportedByFake } from '../wire/unsupported.ts';

export interface OutsideSettings {
  readonly openbao: boolean;
  /** Whether the web interface is on: `ui = true`, or dev mode. */
  readonly ui: boolean;
  /** The query with its `?`, or an empty string. */
  readonly query: string;
}

/**
 * Serves paths outside `/v1/`: a redirect to the web UI, or 404. Throws {@link UnsupportedByFake} for the UI
 * itself.
 */
export function outsideReply(
  method: string,
  path: string | undefined,
  server: OutsideSettings,
): WireResponse {
  const { openbao, ui, query } = server;
  const isPage = path !== undefined && (path.startsWith('/ui/') || (openbao && path === '/robots.txt'));
  if (isPage && ui) throw new UnsupportedByFake(`${method} ${path} (the web interface)`);
  if (!openbao && path === '/v1') return movedReply(method, `/v1/${query}`);
  // The target of CONNECT is not a path.
  const isPath = path?.startsWith('/') ?? false;
  if (path === '/ui') return ui ? movedReply(method, '/ui/') : notFoundPage();
  if (openbao) {
    if (path === '/') return ui ? movedReply(method, '/ui/') : notFoundPage();
    return isPage ? notFoundPage() : errorsReply(404);
  }
  return ui && isPath ? movedReply(method, '/ui/') : notFoundPage();
}

/** Responds to a help request outside `/v1/`. */
export function helpOutside(path: string, openbao: boolean): WireResponse {
  if (openbao && path !== '/' && !path.startsWith('/ui/') && path !== '/ui') return errorsReply(404);
  const command = openbao ? 'the bao path-help' : 'vault path-help';
  return errorsReply(
    404,
    `Missing /v1/ prefix in path. Use ${command} command to retrieve API help for paths`,
  );
}

/** A redirect by Go's HTTP server, with its page for GET. */
export function movedReply(method: string, location: string): WireResponse {
  const moved = redirectReply(307, location);
  if (method !== 'GET' && method !== 'HEAD') return moved;
  const page = `<a href="${location.replace(/&/g, '&amp;')}">Temporary Redirect</a>.\n\n`;
  return {
    ...moved,
    headers: [...moved.headers, ['Content-Type', 'text/html; charset=utf-8']],
    body: method === 'GET' ? Buffer.from(page) : moved.body,
  };
}

function notFoundPage(): WireResponse {
  const { headers } = errorsReply(404);
  const kept = headers.filter(([name]) => name !== 'Content-Type');
  return {
    status: 404,
    headers: [...kept, ['Content-Type', 'text/plain; charset=utf-8'], ['X-Content-Type-Options', 'nosniff']],
    body: Buffer.from('404 page not found\n'),
  };
}
