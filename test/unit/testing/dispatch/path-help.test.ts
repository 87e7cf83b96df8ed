import { describe, expect, it } from 'vitest';
import { createFakeVault } from '../../../support/fakes.ts';
import { send } from '../send.ts';

const flavors = ['openbao-2.7', 'openbao-2.6', 'vault-1.21'] as const;

interface Operation {
  readonly requestBody?: { readonly content: { readonly 'application/json': { readonly schema: object } } };
}
interface Help {
  readonly help: string;
  readonly see_also: null;
  readonly openapi: {
    readonly info: { readonly version: string };
    readonly paths: Readonly<
      Record<string, Readonly<Record<string, unknown>> & { readonly post?: Operation }>
    >;
    readonly components: { readonly schemas: Readonly<Record<string, { readonly properties: object }>> };
  };
}

describe.each(flavors)('path help on %s', flavor => {
  it('has the path, its pattern, its parameters with types, and a description', async () => {
    const fake = createFakeVault({ flavor, rootToken: 'root' });
    const { status, body } = await send(fake, 'GET sys/mounts/secret/tune?help=1');
    expect(status).toBe(200);
    expect(Object.keys(body)).toEqual(['help', 'openapi', 'see_also']);
    const { help } = body as unknown as Help;
    expect(help).toMatch(
      /^Request: {8}mounts\/secret\/tune\nMatching Route: \^mounts\/\(\?P<path>\.\+\)\/tune\$\n\n\S.*\n\n## PARAMETERS\n\n/,
    );
    expect(help).toMatch(/\n {4}max_lease_ttl \(string\)\n\n {8}\S.*\n\n/);
    expect(help).toMatch(/\n {4}path \(string\)\n\n {8}A part of the path\.\n\n/);
    expect(help).toMatch(/\n\n## DESCRIPTION\n\n\S[^\n]*$/);
  });

  it('describes a request body with a $ref to an OpenAPI schema that the response includes', async () => {
    const fake = createFakeVault({ flavor, rootToken: 'root' });
    const { openapi } = (await send(fake, 'GET secret/data/a?help=1')).body as unknown as Help;
    expect(Object.keys(openapi.paths)).toEqual(['/data/{path}']);
    const body = openapi.paths['/data/{path}']?.post?.requestBody?.content['application/json'];
    expect(body).toEqual({ schema: { $ref: '#/components/schemas/WriteDataPathRequest' } });
    const { properties } = openapi.components.schemas['WriteDataPathRequest'] ?? {};
    expect(Object.keys(properties ?? {})).toEqual(['data', 'options', 'version']);
  });

  it("lists the paths of a mount at the mount's root, with or without a trailing slash", async () => {
    const fake = createFakeVault({ flavor, rootToken: 'root' });
    const { help, openapi } = (await send(fake, 'GET auth/token/?help=1')).body as unknown as Help;
    expect(help).toContain('\n## PATHS\n\n');
    expect(help).toContain('\n    ^roles/?$\n        Can be listed.\n');
    expect(Object.keys(openapi.paths)).toContain('/create');
    const other = (await send(fake, 'GET auth/token?help=1')).body as unknown as Help;
    expect(other.help).toBe(help);
    expect((await send(fake, 'GET sys?help=1')).status).toBe(200);
  });

  it('is unsupported for pprof and the root of a stub engine, and omits pprof from the help of sys', async () => {
    const fake = createFakeVault({ flavor, rootToken: 'root' });
    fake.stubEngine('pki', () => undefined);
    for (const path of ['sys/pprof/heap', 'pki/']) {
      await expect(send(fake, `GET ${path}?help=1`)).rejects.toMatchObject({ code: 'UNSUPPORTED_BY_FAKE' });
    }
    expect((await send(fake, 'GET pki/roles?help=1')).status).toBe(404);
    const { help } = (await send(fake, 'GET sys?help=1')).body as unknown as Help;
    expect(help).not.toContain('pprof');
  });

  it('needs a token, but no policy and no sudo', async () => {
    const fake = createFakeVault({ flavor, rootToken: 'root' });
    const created = await send(fake, 'POST auth/token/create', { policies: ['default'] });
    const token = created.body.auth?.client_token ?? '';
    expect((await send(fake, 'GET sys/audit/x?help=1', undefined, { token })).status).toBe(200);
    expect((await send(fake, 'GET sys/audit/x?help=1', undefined, { token: '' })).status).toBe(403);
    expect((await send(fake, 'GET sys/init?help=1', undefined, { token: '' })).status).toBe(200);
  });

  it('is triggered only by a query parameter named help', async () => {
    const fake = createFakeVault({ flavor, rootToken: 'root' });
    expect((await send(fake, 'GET sys/mounts?%68elp=1')).body).toHaveProperty('help');
    expect((await send(fake, 'GET cubbyhole/a&help=1')).status).toBe(404);
    expect((await send(fake, 'GET sys/mounts?helping=1')).body).not.toHaveProperty('help');
  });

  it('is rejected by a sealed node, even for paths that work while sealed', async () => {
    const fake = createFakeVault({ flavor, state: 'uninitialized' });
    for (const path of ['sys/seal-status', 'sys/health', 'nosuch']) {
      const { status, body } = await send(fake, `GET ${path}?help=1`, undefined, { token: '' });
      expect([status, body]).toEqual([503, { errors: ['Vault is sealed'] }]);
    }
  });

  it('returns 404 for a path outside of /v1/', async () => {
    const fake = createFakeVault({ flavor });
    const response = await fake.fetch('/?help=1');
    expect(response.status).toBe(404);
    expect(((await response.json()) as { errors: string[] }).errors[0]).toMatch(
      flavor === 'vault-1.21'
        ? /^Missing .* Use vault path-help command/
        : /^Missing .* Use the bao path-help/,
    );
  });

  it('is audited as the operation help, without data', async () => {
    const device = { type: 'file', options: { file_path: 'discard' } };
    const isVault = flavor === 'vault-1.21';
    const fake = createFakeVault({
      flavor,
      rootToken: 'root',
      ...(!isVault && { audit: [{ ...device, path: 'file' }] }),
    });
    if (isVault) await send(fake, 'POST sys/audit/file', device);
    await send(fake, 'POST sys/mounts?help=1', { type: 'kv' });
    const [request, response] = fake.audit.entries().slice(-2) as unknown as readonly Audited[];
    expect(request?.request).toMatchObject({ operation: 'help', path: 'sys/mounts', mount_point: 'sys/' });
    expect(request?.request).not.toHaveProperty('data');
    expect('id' in (request?.request ?? {})).toBe(!isVault);
    const { help, openapi } = response?.response?.data ?? {};
    expect(help).toMatch(/^hmac-sha256:/);
    expect(Object.keys(openapi ?? {})).toEqual(
      isVault ? ['openapi', 'info', 'paths', 'components'] : ['components', 'info', 'openapi', 'paths'],
    );
  });
});

interface Audited {
  readonly request: Readonly<Record<string, unknown>>;
  readonly response?: { readonly data?: { readonly help?: string; readonly openapi?: object } };
}
