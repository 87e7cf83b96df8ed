import { randomUUID } from 'node:crypto';
import { beforeAll, expect, it, onTestFinished } from 'vitest';
import { openSession, VaultClient } from '../../src/index.ts';
import { oidc } from '../../src/node/logins/index.ts';
import { failure } from '../failure.ts';
import { expectSecondFactor, mountLogin } from '../logins/describe-login.ts';
import { startHttpStandIn } from '../logins/http-stand-in.ts';
import { jwtIssuer } from '../logins/jwt-issuer.ts';
import { initAndUnseal, startCluster } from '../servers/index.ts';
import { describeOnServers } from '../servers/vitest/index.ts';

const issuer = jwtIssuer('RS256');

describeOnServers('a login in a browser', flavor => {
  let vault: VaultClient;
  let root: VaultClient;
  beforeAll(async () => {
    const cluster = await startCluster({ flavor: flavor.id, storage: 'inmem' });
    vault = new VaultClient({ address: cluster.first.address });
    root = vault.withToken((await initAndUnseal(cluster)).rootToken);
    return () => cluster.stop();
  });

  /** A mount whose provider logs everybody in as Ada. `claims` replace those of the ID token. */
  async function mounted({ claims = {}, config = {} } = {}) {
    const nonces = new Map<string | null, string | null>();
    const provider = await startHttpStandIn(({ url: { origin, pathname, searchParams }, body }) => {
      if (pathname === '/keys') return [200, issuer.jwks];
      if (pathname === '/authorize') {
        const code = randomUUID();
        nonces.set(code, searchParams.get('nonce'));
        return [
          302,
          '',
          { location: `${searchParams.get('redirect_uri')}?code=${code}&state=${searchParams.get('state')}` },
        ];
      }
      if (pathname === '/token') {
        const nonce = nonces.get(new URLSearchParams(body).get('code'));
        const id_token = issuer.sign({ iss: origin, sub: 'ada', aud: 'vault', nonce, ...claims });
        return [200, { access_token: 'unused', token_type: 'Bearer', id_token }];
      }
      return [
        200,
        {
          issuer: origin,
          authorization_endpoint: `${origin}/authorize`,
          token_endpoint: `${origin}/token`,
          jwks_uri: `${origin}/keys`,
        },
      ];
    });
    onTestFinished(async () => await provider[Symbol.asyncDispose]());
    const mount = await mountLogin(root, 'oidc', {
      config: {
        oidc_discovery_url: provider.address,
        oidc_client_id: 'vault',
        oidc_client_secret: 'example',
        ...config,
      },
      // Servers ignore the port of a loopback address.
      'role/app': {
        user_claim: 'sub',
        allowed_redirect_uris: 'http://127.0.0.1:8250/oidc/callback',
        policies: 'app',
      },
    });
    return {
      mount,
      role: 'app',
      port: 0,
      callbackHost: '127.0.0.1',
      onLink: (link: string) => fetch(link),
    } as const;
  }

  const callbackOf = async (link: string): Promise<URL> =>
    new URL((await fetch(link, { redirect: 'manual' })).headers.get('location') ?? '');

  it('returns a token that can be renewed, and answers a second factor', async () => {
    const options = await mounted();
    await using session = await openSession(vault, oidc(options));
    expect((await session.vault.auth.token.renewSelf()).policies).toContain('app');
    await expectSecondFactor({ vault, root }, options.mount, oidc(options));
  });

  it('ignores a tab of an earlier login, and tells the browser how it ended', async () => {
    const pages: string[] = [];
    const onLink = async (link: string) => {
      const callback = await callbackOf(link);
      for (const url of ['/favicon.ico', '?state=earlier&code=old', ''])
        pages.push(await (await fetch(new URL(url, callback))).text());
    };
    await using _session = await openSession(vault, oidc({ ...(await mounted()), onLink }));
    await expect
      .poll(() => pages.join(''), { timeout: 10_000 })
      .toMatch(/^Not found.*\n.*another login.*\nDone/);
  });

  it('takes the answer as a form', async () => {
    const onLink = async (link: string) => {
      const { origin, pathname, searchParams } = await callbackOf(link);
      await fetch(origin + pathname, { method: 'POST', body: searchParams });
    };
    const options = await mounted({ config: { oidc_response_mode: 'form_post' } });
    await using session = await openSession(vault, oidc({ ...options, onLink }));
    expect(session.health().ready).toBe(true);
  });

  it('fails for an ID token with another nonce', async () => {
    const error = await failure(openSession(vault, oidc(await mounted({ claims: { nonce: 'another' } }))));
    expect(error.message).toMatch(/nonce.*does not try again/);
  });

  it("shows the provider's refusal without control characters", async () => {
    const onLink = async (link: string) => {
      const callback = await callbackOf(link);
      callback.searchParams.delete('code');
      await fetch(`${callback}&error=access_denied&error_description=not%1Bassigned`);
    };
    const error = await failure(openSession(vault, oidc({ ...(await mounted()), onLink })));
    expect(error.message).toContain('the provider refused the login (access_denied: not assigned)');
  });

  it('names a redirect URI that the role does not allow, and a missing mount', async () => {
    const options = await mounted();
    const error = await failure(openSession(vault, oidc({ ...options, callbackHost: 'localhost' })));
    expect(error.message).toMatch(/redirect_uri.*http:\/\/localhost:\d+\/oidc\/callback/);
    const missing = await failure(openSession(vault, oidc({ ...options, mount: 'nowhere' })));
    expect(missing.message).toContain('there is no auth method at this mount');
  });
});
