import { describe, expect, it } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import { Secret } from '../../../src/core/secret.ts';
import { database, plugins } from '../../../src/engines/index.ts';
import { failure } from '../../support/failure.ts';
import { createFakeCluster } from '../../support/fakes.ts';
import { captureWarnings } from '../../support/process-warnings.ts';
import { type Step, scriptedTransport } from '../http/scripted-transport.ts';

function scripted(...reads: readonly Step[]) {
  const transport = scriptedTransport(...reads, { status: 204 });
  const probes = scriptedTransport({ status: 403 });
  const vault = new VaultClient({
    address: 'http://127.0.0.1:8200',
    transport: request =>
      (/sys\/(?:health|leader|seal-status)/.test(request.path) ? probes : transport)(request),
  });
  const written = () =>
    transport.sent.filter(({ method }) => method !== 'GET').map(({ body }) => JSON.parse(String(body)));
  return { vault, written, sent: transport.sent };
}

describe('database.writeConnection', () => {
  const masked = { connection_url: 'postgresql://vault:xxxxx@db/shop' };
  const moved = { connection_url: 'postgresql://vault:xxxxx@other/shop' };
  const templated = { connection_url: 'postgresql://{{username}}:{{password}}@db/a%20b', username: 'vault' };
  const passwordless = { connection_url: 'postgresql://{{username}}@db/shop', username: 'vault' };
  const stored = (connection_details: object): Step => ({ body: { data: { connection_details } } });
  const missing: Step = { status: 404, body: { errors: [] } };
  const denied: Step = { status: 403, body: { errors: ['permission denied'] } };

  it('sends one request for settings that were not read, and reveals a Secret', async () => {
    const { vault, written, sent } = scripted();
    await database(vault).writeConnection('a', {
      connection_url: new Secret(templated.connection_url),
      password: new Secret('first'),
    });
    expect(sent).toHaveLength(1);
    expect(written()).toEqual([{ connection_url: templated.connection_url, password: 'first' }]);
  });

  it.each<[string, Step, Record<string, unknown>, object, string?]>([
    [
      'only the details that changed',
      stored(templated),
      { connection_details: { ...templated, username: 'b' } },
      { username: 'b' },
      'keeps its old password',
    ],
    [
      'a top-level field instead of a detail',
      stored(masked),
      { connection_details: moved, ...templated },
      templated,
    ],
    [
      'a detail whose top-level field is undefined',
      stored({}),
      { connection_details: { password: 'b' }, password: undefined },
      { password: 'b' },
    ],
    [
      'root_rotation_statements instead of those that were read',
      stored({}),
      { connection_details: {}, root_credentials_rotate_statements: ['a'], root_rotation_statements: ['b'] },
      { root_rotation_statements: ['b'] },
    ],
    [
      'another user with its password',
      stored(templated),
      { connection_details: { username: 'b' }, password: 'c' },
      { username: 'b', password: 'c' },
    ],
    ['no masked URL from the top level', stored(masked), masked, {}],
    [
      'nothing that an earlier release nested',
      missing,
      {
        connection_details: { connection_details: { password: 'b' }, root_credentials_rotate_statements: [] },
      },
      {},
    ],
    ['a copy that needs no password', missing, { connection_details: passwordless }, passwordless],
    [
      'a copy with an empty password',
      missing,
      { connection_details: templated, password: '' },
      { ...templated, password: '' },
    ],
    ['all details if it may not read', denied, { connection_details: templated }, templated],
    ['no masked URL if it may not read', denied, { connection_details: masked }, {}, 'was not sent'],
    ['a new URL whose password may really be xxxxx', missing, masked, masked, 'was sent'],
  ])('sends %s', async (_, read, request, body, warning) => {
    const { vault, written } = scripted(read);
    const warnings = captureWarnings();
    await database(vault).writeConnection('a', request);
    expect(written()).toEqual([body]);
    expect(warnings).toEqual(warning ? [expect.stringContaining(warning)] : []);
  });

  it.each<[string, Step, Record<string, unknown>]>([
    ['an edited masked URL', stored(masked), { connection_details: moved }],
    ['an edited masked URL at the top level', stored(masked), moved],
    [
      'a copy with escaped templates',
      missing,
      { connection_details: { connection_url: '%7B%7Busername%7D%7D/x@db' } },
    ],
    [
      'a copy with a user, but no URL or password',
      missing,
      { connection_details: { host: 'db', username: 'vault' } },
    ],
  ])('rejects %s, and writes nothing', async (_, read, request) => {
    const { vault, written } = scripted(read);
    expect((await failure(database(vault).writeConnection('a', request))).code).toBe('INVALID_INPUT');
    expect(written()).toEqual([]);
  });
});

it('plugins.register rejects an entry that was read, which would lose its env', async () => {
  const entry = { name: 'own', command: 'own', sha256: 'a'.repeat(64) };
  const catalog = plugins(scripted({ body: { data: { ...entry, args: null, builtin: false } } }).vault);
  const read = { ...(await catalog.read({ type: 'secret', name: 'own' })), type: 'secret' } as const;
  await catalog.register({ ...entry, type: 'secret' });
  await catalog.register({ ...read, env: [] });
  await expect(catalog.register(read)).rejects.toMatchObject({ where: 'env' });
});

it('database.writeConnection compares an edit with the leader, and not with a stale standby', async () => {
  await using cluster = createFakeCluster({ nodes: 3 });
  const { rootToken: token } = cluster.initAndUnseal();
  const on = (id: string) =>
    new VaultClient({ address: cluster.node(id).url, transport: cluster.transport, token });
  await on('node1').sys.mounts.enable('database', { type: 'database' });
  const db = database(on('node1'));
  await db.writeConnection('a', {
    plugin_name: 'postgresql-database-plugin',
    connection_url: 'postgresql://db/shop',
    verify_connection: false,
    max_open_connections: 5,
  });
  const first = await db.readConnection('a');
  cluster.clock.advance('5s');
  cluster.lag('node2', Number.POSITIVE_INFINITY);
  await db.writeConnection('a', { max_open_connections: 50 });
  await database(on('node2')).writeConnection('a', first);
  expect(await db.readConnection('a')).toEqual(first);
});
