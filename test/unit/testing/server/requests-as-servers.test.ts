import { describe, expect, it } from 'vitest';
import type { FakeFlavor, FakeVault } from '../../../../src/testing/index.ts';
import { createFakeVault } from '../../../support/fakes.ts';

// Every response in this file was recorded from OpenBao 2.7.2, OpenBao 2.6.2 and Vault 1.21.0 in dev mode, 2026-11-25.
type Recorded = Exclude<FakeFlavor, 'vault-2.0'>;
type Expected = readonly [status: number, error: string | null];
type ByFlavor = Expected | Readonly<Record<Recorded, Expected>>;

const flavors: readonly Recorded[] = ['openbao-2.7', 'openbao-2.6', 'vault-1.21'];

function byProduct(openbao: Expected, vault: Expected): Readonly<Record<Recorded, Expected>> {
  return { 'openbao-2.7': openbao, 'openbao-2.6': openbao, 'vault-1.21': vault };
}

function expectedFor(flavor: Recorded, expected: ByFlavor): Expected {
  return 'vault-1.21' in expected ? expected[flavor] : expected;
}

async function createFake(flavor: Recorded): Promise<FakeVault> {
  const vault = createFakeVault({ flavor, rootToken: 'root' });
  await send(vault, 'POST', 'sys/auth/approle', { type: 'approle' });
  return vault;
}

async function send(
  vault: FakeVault,
  method: string,
  path: string,
  body?: unknown,
  headers: Readonly<Record<string, string>> = {},
): Promise<{ readonly status: number; readonly text: string; readonly headers: Headers }> {
  const response = await vault.fetch(path.startsWith('/') ? path : `/v1/${path}`, {
    method,
    headers: { 'X-Vault-Token': 'root', 'Content-Type': 'application/json', ...headers },
    redirect: 'manual',
    ...(body !== undefined && { body: typeof body === 'string' ? body : JSON.stringify(body) }),
  });
  return { status: response.status, text: await response.text(), headers: response.headers };
}

function firstError(text: string): string | null {
  if (text === '') return null;
  return (JSON.parse(text) as { errors?: string[] }).errors?.[0] ?? null;
}

const role = 'auth/approle/role/r';
const start = (field: string): string => `error converting input for field "${field}": `;
const conversions: readonly [path: string, body: Record<string, unknown>, expected: ByFlavor][] = [
  // The existence check of the role runs first, and its error has no prefix.
  [
    role,
    { secret_id_num_uses: 'zz' },
    byProduct(
      [400, `${start('secret_id_num_uses')}'' cannot parse value as 'int': strconv.ParseInt: invalid syntax`],
      [
        400,
        `${start('secret_id_num_uses')}cannot parse '' as int: strconv.ParseInt: parsing "zz": invalid syntax`,
      ],
    ),
  ],
  [
    role,
    { bind_secret_id: {} },
    byProduct(
      [
        400,
        `${start('bind_secret_id')}'' expected type 'bool', got unconvertible type 'map[string]interface {}'`,
      ],
      [
        400,
        `${start('bind_secret_id')}'' expected type 'bool', got unconvertible type 'map[string]interface {}', value: 'map[]'`,
      ],
    ),
  ],
  [role, { token_ttl: '1h1' }, [400, `${start('token_ttl')}time: missing unit in duration "1h1"`]],
  [role, { token_ttl: '1hh' }, [400, `${start('token_ttl')}time: unknown unit "hh" in duration "1hh"`]],
  [
    role,
    { token_ttl: '1.5d' },
    [400, `${start('token_ttl')}strconv.ParseInt: parsing "1.5": invalid syntax`],
  ],
  [
    role,
    { token_policies: [{}, []] },
    [
      400,
      `${start('token_policies')}2 error(s) decoding:\n\n* '[0]' expected type 'string', got unconvertible type 'map[string]interface {}', value: 'map[]'\n* '[1]' expected type 'string', got unconvertible type '[]interface {}', value: '[]'`,
    ],
  ],
  [role, { token_policies: {} }, [204, null]],
  [role, { secret_id_num_uses: '1_0' }, [204, null]],
  [
    role,
    { bind_secret_id: null },
    [500, '1 error occurred:\n\t* at least one constraint should be enabled on the role\n\n'],
  ],
  [
    'secret/metadata/m',
    { custom_metadata: [[1]] },
    byProduct(
      [
        400,
        `${start('custom_metadata')}'[0][0]' expected type 'map[string]interface {}', got unconvertible type 'json.Number'`,
      ],
      [400, `${start('custom_metadata')}'[0][0]' expected a map, got 'string'`],
    ),
  ],
  [
    'secret/delete/a',
    { versions: 'a,b' },
    byProduct(
      [
        400,
        `Field validation failed: ${start('versions')}decoding failed due to the following error(s):\n\n'[0]' cannot parse value as 'int': strconv.ParseInt: invalid syntax\n'[1]' cannot parse value as 'int': strconv.ParseInt: invalid syntax`,
      ],
      [
        400,
        `Field validation failed: ${start('versions')}2 error(s) decoding:\n\n* cannot parse '[0]' as int: strconv.ParseInt: parsing "a": invalid syntax\n* cannot parse '[1]' as int: strconv.ParseInt: parsing "b": invalid syntax`,
      ],
    ),
  ],
  ['sys/mounts/secret/tune', { options: [{}, []] }, [204, null]],
];

const deep = (depth: number): string => `{"a":${'['.repeat(depth - 1)}${']'.repeat(depth - 1)}}`;
const bodies: readonly [what: string, body: string, expected: ByFlavor][] = [
  ['JSON nested 300 deep', deep(300), [204, null]],
  [
    'JSON nested 301 deep',
    deep(301),
    byProduct([204, null], [500, 'JSON input exceeds allowed nesting depth']),
  ],
  [
    'JSON nested 200,000 deep and never closed',
    `{"a":${'['.repeat(200_000)}`,
    {
      'openbao-2.7': [400, 'failed to decode JSON input: exceeded max depth'],
      'openbao-2.6': [400, `failed to decode JSON input: invalid character '[' exceeded max depth`],
      'vault-1.21': [500, 'JSON input exceeds allowed nesting depth'],
    },
  ],
  [
    'a string over 1 MiB, then invalid JSON',
    `{"a":"${'x'.repeat(1024 * 1024 + 1)}" zz`,
    byProduct(
      [400, `failed to decode JSON input: invalid character 'z' after object key:value pair`],
      [500, 'JSON string value exceeds allowed length'],
    ),
  ],
  [
    '1001 strings, then invalid JSON',
    `{"a":[${Array.from({ length: 1000 }, () => '"x"').join()} zz`,
    byProduct(
      [400, 'refused JSON input due to high complexity: exceeded maximum number of strings'],
      [500, `invalid character 'z' looking for beginning of value`],
    ),
  ],
  [
    '500,000 empty objects',
    `{"a":[${Array.from({ length: 500_000 }, () => '{}').join()}]}`,
    byProduct(
      [400, 'refused JSON input due to high complexity: exceeded maximum estimated memory limits'],
      [500, 'JSON array exceeds allowed element count'],
    ),
  ],
];

describe.each(flavors)('the fake as %s', flavor => {
  it.each(conversions)(
    'converts the fields of a request to %s like the server: %j',
    async (path, body, expected) => {
      const response = await send(await createFake(flavor), 'POST', path, body);
      expect([response.status, firstError(response.text)]).toEqual(expectedFor(flavor, expected));
    },
  );

  it.each(bodies)('accepts or rejects a body like the server: %s', async (_what, body, expected) => {
    const response = await send(await createFake(flavor), 'PUT', 'cubbyhole/x', body);
    expect([response.status, firstError(response.text)]).toEqual(expectedFor(flavor, expected));
  });

  it('responds to HEAD with the Content-Length of an error, and with none for sys/health', async () => {
    const vault = await createFake(flavor);
    const lengthOf = async (path: string): Promise<readonly [number, string | null]> => {
      const { status, text, headers } = await send(vault, 'HEAD', path);
      expect(text).toBe('');
      return [status, headers.get('content-length')];
    };
    expect(await lengthOf('sys/leader')).toEqual([405, '14']);
    expect(await lengthOf('secret/data/a')).toEqual([405, '64']);
    expect(await lengthOf('nope/a')).toEqual([404, '71']);
    expect(await lengthOf('sys/health')).toEqual([200, null]);
    const { text } = await send(vault, 'POST', 'auth/token/create', { policies: ['default'] });
    const { auth } = JSON.parse(text) as { auth: { client_token: string } };
    const denied = await send(vault, 'HEAD', 'auth/token/lookup-self', undefined, {
      'X-Vault-Token': auth.client_token,
    });
    expect([denied.status, denied.headers.get('content-length')]).toEqual([403, '60']);
  });

  it('responds to paths outside of /v1/ as the real server does, and echoes X-Vault-Namespace', async () => {
    const vault = await createFake(flavor);
    const vaultLike = flavor === 'vault-1.21';
    const other = await send(vault, 'GET', '/foo', undefined, { 'X-Vault-Namespace': 'zz' });
    expect([other.status, other.headers.get('location'), other.text]).toEqual(
      vaultLike
        ? [307, '/ui/', '<a href="/ui/">Temporary Redirect</a>.\n\n']
        : [404, null, '{"errors":[]}\n'],
    );
    expect(other.headers.get('x-vault-namespace')).toBe('zz');
    const sys = await send(vault, 'GET', '/v1/sys?x=y');
    expect([sys.status, sys.headers.get('location')]).toEqual([307, '/v1/sys/?x=y']);
    const odd = await send(vault, 'GET', '/v1/secret/data/%00');
    expect([odd.status, odd.text, odd.headers.get('cache-control')]).toEqual([400, '', null]);
    const sealed = createFakeVault({ flavor, state: 'uninitialized' });
    const root = await send(sealed, 'GET', '/');
    expect([root.status, root.text]).toEqual([404, '404 page not found\n']);
  });

  it('returns no mount_type and no unknown-parameter warning in the 404 for a deleted KV secret', async () => {
    const vault = await createFake(flavor);
    await send(vault, 'POST', 'secret/data/a', { data: {} });
    await send(vault, 'DELETE', 'secret/data/a');
    const { status, text } = await send(vault, 'GET', 'secret/data/a?x=y');
    const body = JSON.parse(text) as { warnings: unknown; mount_type?: string };
    expect([status, body.warnings, body.mount_type]).toEqual([
      404,
      null,
      flavor === 'vault-1.21' ? '' : undefined,
    ]);
  });
});

// Taken from OpenBao 2.7.2, OpenBao 2.6.2 and Vault 1.21.0 in dev mode, 2026-12-17.
describe.each(flavors)('an irregular KV v2 request on %s', flavor => {
  const isVault = flavor === 'vault-1.21';

  it.each([
    ['data', 'Non-listing operations on the root of a K/V v2 mount are not supported.'],
    ['destroy', 'Non-listing operations on the root of a K/V v2 mount are not supported.'],
    ['subkeys', 'Invalid path for a versioned K/V secrets engine.'],
  ])('to secret/%s, without a secret name, gets 404 and a warning', async (path, warning) => {
    const vault = await createFake(flavor);
    for (const method of ['GET', 'POST', 'DELETE']) {
      const body = method === 'POST' ? { data: { n: 1 } } : undefined;
      const { status, text } = await send(vault, method, `secret/${path}`, body);
      expect([method, status, JSON.parse(text).warnings[0]]).toEqual([
        method,
        404,
        expect.stringContaining(warning),
      ]);
    }
  });

  it("with a trailing slash reads and deletes a secret's metadata, but cannot read its data", async () => {
    const vault = await createFake(flavor);
    vault.seed({ kv: { 'secret/app': { n: 1 }, 'secret/app/db': { n: 1 } } });
    expect((await send(vault, 'GET', 'secret/metadata/app/')).status).toBe(200);
    expect((await send(vault, 'GET', 'secret/data/app/')).status).toBe(isVault ? 404 : 500);
    expect((await send(vault, 'DELETE', 'secret/metadata/app/')).status).toBe(204);
    expect((await send(vault, 'GET', 'secret/data/app')).status).toBe(404);
    expect((await send(vault, 'GET', 'secret/data/app/db')).status).toBe(200);
  });

  it('to DELETE data/app/, with a trailing slash, deletes the newest version on OpenBao, and nothing on Vault', async () => {
    const vault = await createFake(flavor);
    vault.seed({ kv: { 'secret/app': { n: 1 } } });
    expect((await send(vault, 'DELETE', 'secret/data/app/')).status).toBe(isVault ? 404 : 204);
    expect((await send(vault, 'GET', 'secret/data/app')).status).toBe(isVault ? 200 : 404);
  });
});
