/** OpenBao's direct and device logins, with a real OpenID provider. */
import { once } from 'node:events';
import { createServer, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import Provider from 'oidc-provider';
import { beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import { openSession, VaultClient } from '../../../src/index.ts';
import { oidc } from '../../../src/node/index.ts';
import { serverBinary } from '../../servers/flavors.ts';
import { initAndUnseal, startCluster } from '../../servers/index.ts';
import { describeOnServer } from '../../servers/vitest/index.ts';
import { failure } from '../../support/failure.ts';
import { expectSecondFactor } from '../../support/logins/describe-login.ts';
import { loopback } from '../../unit/node/loopback.ts';
import { execute } from './cli-parity/operations.ts';

async function startProvider(redirect_uris: string[]): Promise<string> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  const issuer = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const grant_types = ['authorization_code', 'urn:ietf:params:oauth:grant-type:device_code'];
  const clients = [{ client_id: 'vault', client_secret: 'example', redirect_uris, grant_types }];
  server.on(
    'request',
    new Provider(issuer, { clients, features: { deviceFlow: { enabled: true } } }).callback(),
  );
  return issuer;
}

/** Follows redirects and submits each form as Ada, until a page has none. */
async function browse(link: string, answers: Record<string, string> = {}): Promise<void> {
  const cookies = new Map<string, string>();
  let [url, body]: [URL, URLSearchParams | undefined] = [new URL(link), undefined];
  for (let pages = 0; pages < 20; pages++) {
    const headers = { cookie: [...cookies.values()].join('; ') };
    const response = await fetch(url, { method: body ? 'POST' : 'GET', body, headers, redirect: 'manual' });
    for (const cookie of response.headers.getSetCookie())
      cookies.set(cookie.split('=')[0], cookie.split(';')[0]);
    const page = await response.text();
    // In the direct mode, OpenBao has a page of its own, whose button runs a script.
    const confirmed = page.includes('confirm-button') ? `${url}&confirmation=1` : undefined;
    const action = /<form[^>]* action="(.*?)"/.exec(page)?.[1];
    const next = response.headers.get('location') ?? action ?? confirmed;
    if (next === undefined) return;
    const hidden = [...page.matchAll(/type="hidden" name="(.*?)" value="(.*?)"/g)].map(match =>
      match.slice(1),
    );
    body = action
      ? new URLSearchParams({ ...Object.fromEntries(hidden), login: 'ada', ...answers })
      : undefined;
    url = new URL(next, url);
  }
}

for (const flavor of ['openbao-2.7.2', 'openbao-2.6.2', 'vault-2.0.1', 'vault-1.21.4'] as const) {
  describeOnServer(flavor, 'an OIDC login without a local browser', ({ product }) => {
    const modes = ['device', 'direct'] as const;
    let vault: VaultClient;
    let root: VaultClient;
    let token: string;
    let mounts = 0;
    beforeAll(async () => {
      // The client and the browser use a standby, although only the active node knows the login.
      const cluster = await startCluster(
        product === 'vault' ? { flavor, storage: 'inmem' } : { flavor, nodes: 2 },
      );
      vault = new VaultClient({ address: cluster.nodes.at(-1).address });
      token = (await initAndUnseal(cluster)).rootToken;
      root = new VaultClient({ address: cluster.first.address, token });
      return () => cluster.stop();
    });

    const callbackOf = (mount: string, namespace = '') =>
      `${vault.nodes[0]}/v1/${namespace}auth/${mount}/oidc/callback`;

    async function mounted(callbackMode: 'device' | 'direct', role = {}, namespace = '') {
      const [admin, mount] = [root.withNamespace(namespace), `sso-${++mounts}`];
      const uris = [callbackOf(mount, namespace), 'http://localhost:8250/oidc/callback'];
      await admin.sys.auth.enable(mount, { type: 'oidc' });
      await admin.write(`auth/${mount}/config`, {
        oidc_discovery_url: await startProvider(uris.concat(role.allowed_redirect_uris ?? [])),
        oidc_client_id: 'vault',
        oidc_client_secret: 'example',
      });
      await admin.write(`auth/${mount}/role/app`, {
        user_claim: 'sub',
        allowed_redirect_uris: uris,
        ...(product !== 'vault' && { callback_mode: callbackMode, poll_interval: 1 }),
        ...role,
      });
      const standby = vault.withToken(token).withNamespace(namespace);
      await vi.waitFor(() => standby.read(`auth/${mount}/role/app`), 10_000);
      return {
        mount,
        role: 'app',
        callbackMode,
        onLink: vi.fn(browse),
        onUserCode: vi.fn(),
        timeoutMs: 20_000,
      };
    }

    if (product === 'vault') {
      it.each(modes)('says that Vault has no %s mode, whether or not the role allows the URI', async mode => {
        for (const role of [{}, { allowed_redirect_uris: 'http://localhost/other' }]) {
          const options = await mounted(mode, role);
          expect((await failure(openSession(vault, oidc(options)))).message).toMatch(/is Vault.*ssh -L/);
          expect(options.onLink).not.toHaveBeenCalled();
        }
      });
      return;
    }

    it.each(modes)('polls in the %s mode until the user has logged in, and supports MFA', async mode => {
      const options = await mounted(mode);
      const pending = vi.fn();
      const watched: typeof fetch = async (...request) => {
        const response = await fetch(...request);
        if (response.status === 400) pending();
        return response;
      };
      options.onLink.mockImplementationOnce(
        link => new Promise(resolve => pending.mockImplementationOnce(() => resolve(browse(link)))),
      );
      await using session = await openSession(
        new VaultClient({ address: vault.nodes[0], fetch: watched }),
        oidc(options),
      );
      expect((await session.vault.auth.token.lookupSelf()).display_name).toBe(`${options.mount}-ada`);
      const shown = [expect.stringMatching(/^\w{4}-\w{4}$/), options.onLink.mock.calls[0][0]];
      expect(options.onUserCode.mock.calls).toEqual(mode === 'device' ? [shown] : []);
      await expectSecondFactor(
        { vault: new VaultClient({ address: root.nodes[0] }), root },
        options.mount,
        oidc({ ...options, redirectUri: callbackOf(options.mount) }),
      );
    });

    it('logs in to a namespace in the direct mode, with and without redirectUri', async () => {
      await root.write('sys/namespaces/team');
      const options = await mounted('direct', {}, 'team/');
      for (const redirectUri of [undefined, callbackOf(options.mount, 'team/')]) {
        await using session = await openSession(
          vault.withNamespace('team'),
          oidc({ ...options, redirectUri }),
        );
        expect(session.health().ready).toBe(true);
      }
    });

    it.each([true, false])(
      'chooses between two allowed URIs if a gateway sets the namespace: %s',
      async sets => {
        const namespace = `gateway-${sets}`;
        const { origin: address } = await loopback((from, to) => {
          const headers = { ...from.headers, ...(sets && { 'x-vault-namespace': namespace }) };
          from.pipe(
            request(root.nodes[0] + from.url, { method: from.method, headers }, reply =>
              reply.pipe(to.writeHead(reply.statusCode, reply.headers)),
            ),
          );
        });
        await root.write(`sys/namespaces/${namespace}`);
        const uris = ['', `${namespace}/`].map(
          part => `${address}/v1/${part}auth/sso-${mounts + 1}/oidc/callback`,
        );
        const options = await mounted('direct', { allowed_redirect_uris: uris }, namespace);
        await using session = await openSession(new VaultClient({ address, namespace }), oidc(options));
        expect(session.health().ready).toBe(true);
      },
    );

    it('logs in with a role that allows only the URI which bao sends', async () => {
      const options = await mounted('direct', { allowed_redirect_uris: 'http://localhost/other' });
      const args = ['login', '-method=oidc', `-path=${options.mount}`, 'role=app', 'callbackmode=direct'];
      const { text } = await execute(serverBinary(flavor), args, {
        cwd: '.',
        env: { HOME: process.env.HOME, BAO_ADDR: vault.nodes[0] },
      });
      const uri = /"(http:.*?)"/.exec(text)[1];
      const config = { oidc_client_id: 'vault', oidc_client_secret: 'example' };
      await root.write(`auth/${options.mount}/config`, {
        ...config,
        oidc_discovery_url: await startProvider([uri]),
      });
      await root.write(`auth/${options.mount}/role/app`, {
        allowed_redirect_uris: uri,
        callback_mode: 'direct',
      });
      await using session = await openSession(vault, oidc(options));
      expect(new URL(options.onLink.mock.calls[0][0]).searchParams.get('redirect_uri')).toBe(uri);
      expect(session.health().ready).toBe(true);
    });

    it.each(modes)(
      'counts a login in the %s mode that is complete before the first poll is due',
      async mode => {
        const options = await mounted(mode, { poll_interval: 60 });
        await using session = await openSession(vault, oidc({ ...options, timeoutMs: 4000 }));
        expect(session.health().ready).toBe(true);
      },
    );

    it('times out in the direct mode if the role rejects the user, which polls do not reveal', async () => {
      const login = oidc({ ...(await mounted('direct', { bound_subject: 'bob' })), timeoutMs: 2500 });
      expect((await failure(openSession(vault, login))).message).toContain('within 2500 ms');
    });

    it.each([
      ['the user declines', 'device', {}, { abort: 'yes' }, 'access_denied'],
      ['the role rejects the user', 'device', { bound_subject: 'bob' }, {}, 'bound subject'],
      [
        'the role has another mode',
        'device',
        { callback_mode: 'client', poll_interval: undefined },
        {},
        'must match',
      ],
      [
        'the role disallows the URI',
        'direct',
        { allowed_redirect_uris: 'http://localhost/other' },
        {},
        '/v1/auth/sso-',
      ],
    ] as const)('fails if %s in the %s mode', async (_, mode, role, answers, words) => {
      const login = oidc({ ...(await mounted(mode, role)), onLink: link => browse(link, answers) });
      expect((await failure(openSession(vault, login))).message).toContain(words);
    });
  });
}
