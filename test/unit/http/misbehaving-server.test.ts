import type { ServerResponse } from 'node:http';
import { inspect } from 'node:util';
import { describe, expect, test } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import { isVaultError, type VaultError } from '../../../src/core/errors.ts';
import { fetchTransport } from '../../../src/http/fetch-transport.ts';
import type { Transport } from '../../../src/http/transport.ts';
import { nodeTransport } from '../../../src/node/transport/node-transport.ts';
import { bodyOf, loopback, rawLoopback } from '../node/loopback.ts';

/* Tests the client against servers that are not Vault or that misbehave, over real sockets and every transport. */
const canary = 'canary-token-of-this-file';
const share = 'c0ffee'.repeat(11);

async function failure(call: Promise<unknown>): Promise<VaultError> {
  const error = await call.then(
    () => undefined,
    thrown => thrown as unknown,
  );
  if (!isVaultError(error)) throw new Error('the call should have failed with a VaultError');
  const forms = [
    String(error),
    JSON.stringify(error),
    error.stack,
    inspect(error, { depth: 9, showHidden: true }),
  ];
  for (const form of forms) {
    expect(form).not.toContain(canary);
    expect(form).not.toContain(share);
  }
  return error;
}

function respond(response: ServerResponse, status: number, type: string, body: string): void {
  response.writeHead(status, { 'Content-Type': type }).end(body);
}

const html = '<html><body><h1>It works!</h1></body></html>';

describe.each<[string, () => Transport]>([
  ['node:http', () => nodeTransport()],
  ['node:http', () => nodeTransport()],
  ['fetch', () => fetchTransport()],
])('over %s', (_name, createTransport) => {
  function client(origin: string, nodes: readonly string[] = []): VaultClient {
    const retry = { attempts: 2, baseDelayMs: 1 };
    return new VaultClient({ address: origin, nodes, token: canary, transport: createTransport(), retry });
  }

  test.each([200, 404, 403])('an HTML page with status %i throws PROTOCOL', async status => {
    const { origin } = await loopback((_, response) => respond(response, status, 'text/html', html));
    const error = await failure(client(origin).sys.sealStatus());
    expect(error).toMatchObject({ name: 'RequestFailedError', code: 'PROTOCOL', retryable: false });
    expect(error.message).toBe(
      `GET /sys/seal-status: ${origin} responded with status ${status} and text/html, which is not Vault's JSON; ` +
        'is there a proxy or another service at this address? (it says "It works!")',
    );
  });

  test('the error for a PEM response names the call that returns it', async () => {
    const pem = '-----BEGIN CERTIFICATE-----';
    const { origin } = await loopback((_, response) =>
      respond(response, 200, 'application/pem-certificate-chain', pem),
    );
    await expect(client(origin).read('pki/ca/pem')).rejects.toThrow(
      "vault.send({ route, expect: 'stream' })",
    );
    const { stream } = await client(origin).send({ route: 'GET /pki/ca/pem', expect: 'stream' });
    expect(await new Response(stream).text()).toBe(pem);
  });

  test("a proxy's 502 page throws SERVER_ERROR after the read is retried", async () => {
    let requests = 0;
    const { origin } = await loopback((_, response) => {
      requests += 1;
      respond(response, 502, 'text/html', html);
    });
    const error = await failure(client(origin).sys.sealStatus());
    expect(error).toMatchObject({ name: 'ServerError', code: 'SERVER_ERROR', status: 502, attempts: 2 });
    expect(error.message).toBe(
      'GET /sys/seal-status: 502 not from Vault: it says "It works!"; a proxy got no response from the server',
    );
    expect(requests).toBe(2);
  });

  test.each([
    ['truncated JSON', '{"type":"shamir","initia'],
    ['plain text', 'OK'],
    ['a JSON string', '"OK"'],
    ['a number', '7'],
    ['null', 'null'],
  ])('a response body of %s throws PROTOCOL', async (_what, body) => {
    const { origin } = await loopback((_, response) => respond(response, 200, 'application/json', body));
    const error = await failure(client(origin).sys.sealStatus());
    expect(error).toMatchObject({ name: 'RequestFailedError', code: 'PROTOCOL', retryable: false });
    expect(error.message).toContain(`GET /sys/seal-status: ${origin} responded with status 200 and`);
  });

  test('JSON from another service throws PROTOCOL for the missing fields', async () => {
    const { origin } = await loopback((_, response) =>
      respond(response, 200, 'application/json', '{"status":"UP"}'),
    );
    const vault = client(origin);
    for (const call of [
      () => vault.sys.sealStatus(),
      () => vault.sys.init({ secret_shares: 1, secret_threshold: 1 }),
      () => vault.auth.token.lookupSelf(),
      () => vault.auth.token.create(),
      () => vault.auth.approle().login({ role_id: 'r', secret_id: canary }),
      () => vault.sys.mounts.list(),
      () => vault.sys.policies.list(),
      () => vault.raft.configuration(),
    ]) {
      const error = await failure(call());
      expect(error.retryable).toBe(false);
      expect(error.message).toMatch(/: (http\S+ )?responded without /);
      expect(error.code).toBe('PROTOCOL');
    }
  });

  test('a truncated response throws NETWORK, and warns that the request may have been applied', async () => {
    const { origin } = await rawLoopback(socket => {
      socket.end('HTTP/1.1 200 OK\r\nContent-Type: application/json\r\nContent-Length: 500\r\n\r\n{"type":');
    });
    const error = await failure(client(origin).sys.unseal({ key: share }));
    expect(error).toMatchObject({
      name: 'RequestFailedError',
      code: 'NETWORK',
      retryable: true,
      unsent: false,
    });
    expect(error.message).toContain('(the connection broke; the server may have applied it)');
  });

  test('init is not retried after a truncated response, and warns that it may have been applied', async () => {
    let requests = 0;
    const { origin } = await rawLoopback(socket => {
      requests += 1;
      socket.end(`HTTP/1.1 200 OK\r\nContent-Length: 500\r\n\r\n{"keys":["${share}`);
    });
    const init = client(origin).sys.init({ secret_shares: 1, secret_threshold: 1 });
    const error = await failure(init);
    expect(error).toMatchObject({ code: 'NETWORK', unsent: false });
    expect(error.message).toContain('the server may have applied it');
    expect(requests).toBe(1);
  });

  test('a response that is not HTTP throws NETWORK', async () => {
    const { origin } = await rawLoopback(socket => socket.end('SSH-2.0-OpenSSH_9.6\r\n'));
    const error = await failure(client(origin).sys.unseal({ key: share }));
    expect(error).toMatchObject({ name: 'RequestFailedError', code: 'NETWORK', unsent: false });
  });

  test.each([301, 302, 307, 308])(
    'a %i to an unknown host throws REDIRECT_REFUSED, and nothing is sent there',
    async status => {
      let reached = 0;
      const foreign = await loopback((_, response) => {
        reached += 1;
        respond(response, 200, 'application/json', '{}');
      });
      const { origin } = await loopback((request, response) => {
        response.writeHead(status, { Location: `${foreign.origin}${request.url}` }).end();
      });
      const error = await failure(client(origin).sys.unseal({ key: share }));
      expect(error).toMatchObject({
        name: 'RedirectRefusedError',
        code: 'REDIRECT_REFUSED',
        retryable: false,
      });
      expect(error.message).toBe(
        `PUT /sys/unseal: ${origin} redirects to ${foreign.origin}, which is not among the nodes of this client; ` +
          'add it to "nodes" if it belongs to the cluster. Nothing was sent there',
      );
      expect(reached).toBe(0);
      expect(foreign.sockets).toHaveLength(0);
    },
  );

  test.each([301, 302, 307, 308])(
    'a %i to a configured node keeps the method, body and token',
    async status => {
      const seen: string[] = [];
      const leader = await loopback((request, response) => {
        void bodyOf(request).then(body => {
          seen.push(`${request.method} ${request.url} ${request.headers['x-vault-token']} ${body}`);
          response.writeHead(204).end();
        });
      });
      const { origin } = await loopback((request, response) => {
        response.writeHead(status, { Location: `${leader.origin}${request.url}` }).end();
      });
      const vault = client(origin, [leader.origin]);
      await vault.sys.policies.write('app', 'path "a" {}');
      expect(seen).toEqual([`POST /v1/sys/policies/acl/app ${canary} {"policy":"path \\"a\\" {}"}`]);
    },
  );

  test('a redirect loop stops after three redirects', async () => {
    let requests = 0;
    const { origin } = await loopback((request, response) => {
      requests += 1;
      response.writeHead(307, { Location: request.url }).end();
    });
    const error = await failure(client(origin).sys.sealStatus());
    expect(error.message).toBe('GET /sys/seal-status: more than 3 redirects in a row');
    expect(requests).toBe(4);
  });

  test('a redirect to an invalid URL throws REDIRECT_REFUSED', async () => {
    const { origin } = await loopback((_, response) => {
      response.writeHead(307, { Location: 'http://[' }).end();
    });
    expect((await failure(client(origin).sys.sealStatus())).code).toBe('REDIRECT_REFUSED');
  });

  test('an HTML page in place of a snapshot throws PROTOCOL', async () => {
    const { origin } = await loopback((_, response) => respond(response, 200, 'text/html', html));
    const error = await failure(client(origin).raft.snapshot());
    expect(error.code).toBe('PROTOCOL');
    expect(error.message).toContain('responded with text/html instead of a snapshot');
  });

  test('an unseal key share and a token that the server echoes are redacted from the error', async () => {
    const { origin } = await loopback((request, response) => {
      void bodyOf(request).then(body => {
        const { key } = JSON.parse(body) as { key: string };
        const errors = [`refused: ${key} of ${request.headers['x-vault-token']}`];
        respond(response, 400, 'application/json', JSON.stringify({ errors }));
      });
    });
    const error = await failure(client(origin).sys.unseal({ key: share }));
    expect(error.message).toBe('PUT /sys/unseal: 400 refused: [not shown] of [not shown]');
  });
});
