import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { flavors, ServerUnderTest } from './server-under-test.ts';
import { trials } from './trials.ts';

const operations = ['create', 'read', 'update', 'delete', 'list', 'deny'] as const;
const segments = fc.constantFrom('a', 'b', '+');
const pattern = fc
  .tuple(fc.array(segments, { minLength: 1, maxLength: 2 }), fc.constantFrom('', '*', '/*', '/'))
  .map(([parts, end]) => `k/${parts.join('/')}${parts.at(-1) === '+' && end === '*' ? '' : end}`);
const block = fc
  .tuple(pattern, fc.uniqueArray(fc.constantFrom(...operations), { maxLength: 3 }))
  .map(([path, granted]) => `path ${JSON.stringify(path)} { capabilities = ${JSON.stringify(granted)} }`);
const policy = fc.array(block, { minLength: 1, maxLength: 4 }).map(blocks => blocks.join('\n'));
const paths = ['k/a', 'k/b', 'k/a/b', 'k/a/a', 'k/b/a'];

describe.each(flavors)('tokens of a fake %s', flavor => {
  it('are denied exactly the operations that capabilities-self does not list', async () => {
    await fc.assert(
      fc.property(policy, policy, async (one, other) => {
        const server = await withPolicies(flavor, one, other);
        const token = await tokenWith(server, ['one', 'other']);
        for (const path of paths) await checkPath(server, token, path);
      }),
      { numRuns: trials(25) },
    );
  });

  it('are denied a path that one policy denies, whatever their other policies allow', async () => {
    await fc.assert(
      fc.property(policy, fc.constantFrom(...paths), async (other, path) => {
        const denies = `path ${JSON.stringify(path)} { capabilities = ["deny"] }`;
        const server = await withPolicies(flavor, denies, other);
        const token = await tokenWith(server, ['one', 'other']);
        expect(await capabilities(server, token, path)).toEqual(['deny']);
        const methods = ['GET', 'PUT', 'DELETE'];
        for (const method of methods) {
          const body = method === 'PUT' ? { x: 1 } : undefined;
          expect((await server.request(method, path, { token, ...(body && { body }) })).status).toBe(403);
        }
      }),
      { numRuns: trials(25) },
    );
  });

  it('never outlive their maximum TTL, however they are renewed', async () => {
    const seconds = fc.integer({ min: 1, max: 7200 });
    const lifetimes = fc.record({
      ttl: seconds,
      explicit: fc.option(seconds),
      mountMax: seconds,
      renewals: fc.array(fc.tuple(fc.integer({ min: 0, max: 20_000 }), fc.integer({ min: 1, max: 1800 })), {
        maxLength: 12,
      }),
    });
    await fc.assert(
      fc.property(lifetimes, async ({ ttl, explicit, mountMax, renewals }) => {
        const server = new ServerUnderTest(flavor);
        await server.request('POST', 'sys/auth/token/tune', {
          body: { default_lease_ttl: '1s', max_lease_ttl: mountMax },
        });
        const created = await server.request('POST', 'auth/token/create', {
          body: { policies: ['default'], ttl, ...(explicit !== null && { explicit_max_ttl: explicit }) },
        });
        const token = created.body.auth?.client_token ?? '';
        const { clock } = server.fake;
        const lastMs = clock.now() + Math.min(mountMax, explicit ?? mountMax) * 1000;
        for (const [increment, pause] of renewals) {
          const renewed = await server.request('POST', 'auth/token/renew-self', {
            token,
            body: { increment },
          });
          const { auth } = renewed.body;
          if (auth) expect(clock.now() + auth.lease_duration * 1000).toBeLessThanOrEqual(lastMs);
          clock.advance(pause * 1000);
          if (clock.now() > lastMs)
            expect((await server.request('GET', 'auth/token/lookup-self', { token })).status).toBe(403);
        }
      }),
      { numRuns: trials(40) },
    );
  });

  it('are revoked with their parents, along with their leases, unless they are orphans', async () => {
    const births = fc.array(fc.record({ parent: fc.nat(20), orphan: fc.boolean() }), {
      minLength: 1,
      maxLength: 12,
    });
    await fc.assert(
      fc.property(births, fc.nat(20), async (born, chosen) => {
        const server = new ServerUnderTest(flavor);
        const family: { token: string; parent: number | undefined }[] = [];
        for (const { parent, orphan } of born) {
          const above = family.length === 0 ? undefined : parent % family.length;
          const parentToken = above === undefined ? server.rootToken : (family[above]?.token ?? '');
          const { body } = await server.request(
            'POST',
            orphan ? 'auth/token/create-orphan' : 'auth/token/create',
            {
              token: orphan ? server.rootToken : parentToken,
              body: { policies: ['root'], ttl: '1h' },
            },
          );
          family.push({ token: body.auth?.client_token ?? '', parent: orphan ? undefined : above });
        }
        const revoked = chosen % family.length;
        await server.request('POST', 'auth/token/revoke', { body: { token: family[revoked]?.token } });
        const isRevoked = family.map((_one, index) => isRevokedWith(family, index, revoked));
        for (const [index, { token }] of family.entries()) {
          const { status } = await server.request('GET', 'auth/token/lookup-self', { token });
          expect([index, status]).toEqual([index, isRevoked[index] ? 403 : 200]);
        }
        const places = ['auth/token/create', 'auth/token/create-orphan'];
        const leases = await Promise.all(
          places.map(place => server.request('LIST', `sys/leases/lookup/${place}`)),
        );
        const left = leases.flatMap(({ body }) => (body.data?.['keys'] as string[] | undefined) ?? []);
        const alive = (await server.request('LIST', 'auth/token/accessors')).body.data?.['keys'] as string[];
        // Every live token has a lease, including the dev server's root token.
        expect(alive.length).toBe(isRevoked.filter(one => !one).length + 1);
        expect(left.length).toBe(alive.length);
      }),
      { numRuns: trials(25) },
    );
  });

  it('that wrap a secret can be unwrapped once, and are invalidated by a rewrap', async () => {
    const data = fc.dictionary(fc.constantFrom('a', 'b'), fc.string(), { minKeys: 1 });
    await fc.assert(
      fc.property(data, fc.nat(2), fc.boolean(), async (secret, rewraps, self) => {
        const server = new ServerUnderTest(flavor);
        const wrapped = await server.request('POST', 'sys/wrapping/wrap', {
          body: secret,
          headers: { 'X-Vault-Wrap-TTL': '60' },
        });
        const tokens = [wrapped.body.wrap_info?.token ?? ''];
        for (let turn = 0; turn < rewraps; turn++) {
          const again = await server.request('POST', 'sys/wrapping/rewrap', {
            body: { token: tokens.at(-1) },
          });
          tokens.push(again.body.wrap_info?.token ?? '');
        }
        const unwrap = (token: string) =>
          self
            ? server.request('POST', 'sys/wrapping/unwrap', { token })
            : server.request('POST', 'sys/wrapping/unwrap', { body: { token } });
        for (const spent of tokens.slice(0, -1)) expect((await unwrap(spent)).status).toBe(400);
        expect((await unwrap(tokens.at(-1) ?? '')).body.data).toEqual(secret);
        expect((await unwrap(tokens.at(-1) ?? '')).status).toBe(400);
      }),
      { numRuns: trials(40) },
    );
  });
});

async function withPolicies(
  flavor: (typeof flavors)[number],
  one: string,
  other: string,
): Promise<ServerUnderTest> {
  const server = new ServerUnderTest(flavor);
  await server.request('POST', 'sys/mounts/k', { body: { type: 'kv', options: { version: '1' } } });
  await server.request('PUT', 'sys/policies/acl/one', { body: { policy: one } });
  await server.request('PUT', 'sys/policies/acl/other', { body: { policy: other } });
  return server;
}

async function tokenWith(server: ServerUnderTest, policies: readonly string[]): Promise<string> {
  const { body } = await server.request('POST', 'auth/token/create', { body: { policies, ttl: '1h' } });
  return body.auth?.client_token ?? '';
}

async function capabilities(
  server: ServerUnderTest,
  token: string,
  path: string,
): Promise<readonly string[]> {
  const { body } = await server.request('POST', 'sys/capabilities-self', { token, body: { paths: [path] } });
  return (body.data?.['capabilities'] as readonly string[] | undefined) ?? [];
}

/** Compares the result of each operation on a path with the capabilities that the server reports. */
async function checkPath(server: ServerUnderTest, token: string, path: string): Promise<void> {
  const granted = await capabilities(server, token, path);
  const allows = async (method: string, body?: unknown): Promise<boolean> => {
    const { status } = await server.request(method, path, { token, ...(body !== undefined && { body }) });
    return status !== 403;
  };
  await server.request('DELETE', path);
  const found = {
    create: await allows('PUT', { x: 1 }),
    ...(await (async () => {
      await server.request('PUT', path, { body: { x: 0 } });
      return {
        update: await allows('PUT', { x: 2 }),
        read: await allows('GET'),
        delete: await allows('DELETE'),
      };
    })()),
  };
  const reported = Object.fromEntries(Object.keys(found).map(name => [name, granted.includes(name)]));
  expect([path, found]).toEqual([path, reported]);
  const listed = await server.request('LIST', path, { token });
  const listing = await capabilities(server, token, `${path}/`);
  expect([path, 'list', listed.status !== 403]).toEqual([path, 'list', listing.includes('list')]);
}

/** Whether a token is the revoked one or a descendant of it. */
function isRevokedWith(
  family: readonly { readonly parent: number | undefined }[],
  index: number,
  revoked: number,
): boolean {
  for (let at: number | undefined = index; at !== undefined; at = family[at]?.parent)
    if (at === revoked) return true;
  return false;
}
