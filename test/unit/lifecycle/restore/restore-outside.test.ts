/** What a snapshot does not contain: the audit configuration, external systems and running unsealers. */
import { describe, expect, it, vi } from 'vitest';
import type { Transport } from '../../../../src/http/transport.ts';
import {
  type RestoreSnapshotOptions,
  rekeyCluster,
  restoreDrill,
  restoreSnapshot,
} from '../../../../src/lifecycle/index.ts';
import { findExternalState } from '../../../../src/lifecycle/restore/external-state.ts';
import { credentialFolderOf } from '../../../../src/lifecycle/snapshots/snapshot-contents.ts';
import type { DeclaredAudit, FakeClusterOptions } from '../../../../src/testing/index.ts';
import { failure } from '../../../support/failure.ts';
import { emptyCluster, unsealedCluster } from '../../../support/fake-cluster.ts';
import { responseOf } from '../../../support/response-of.ts';
import { memoryStore } from '../../seal/memory-store.ts';

type Options = FakeClusterOptions;

function setup(options: Options = {}) {
  const timing = { restoreMs: 0, leaseMs: 0 };
  const { fake, token, shares, connect } = unsealedCluster({
    seed: 1,
    nodes: 1,
    timing,
    unsafeAllowApiAudit: true,
    ...options,
  });
  const uploads: string[] = [];
  /** The status with which each of these paths fails. */
  const failing = new Map<string, number>();
  const transport: Transport = async request => {
    if (request.method === 'POST' && request.path.includes('raft/snapshot')) uploads.push(request.path);
    const status = failing.get(request.path.slice('/v1/'.length));
    return status ? responseOf(status, '{"errors":["rejected"]}') : await fake.transport(request);
  };
  const vault = connect({ transport });
  const backUp = async () => ({
    shares,
    snapshot: new Uint8Array(await new Response(await vault.raft.snapshot()).arrayBuffer()),
  });
  const restart = async ({ id }: { readonly id: string }) => {
    fake.kill(id);
    await new Promise<void>(resolve => vault.clock.schedule(500, resolve));
    fake.restart(id);
  };
  const restore = (backup: Awaited<ReturnType<typeof backUp>>, more: RestoreSnapshotOptions = {}) =>
    restoreSnapshot(vault, backup.snapshot, {
      shares: backup.shares,
      restart,
      allowDowntime: true,
      force: true,
      ...more,
    });
  return { vault, token, shares, uploads, failing, backUp, restart, restore };
}

const file = { type: 'file', path: 'file-1', options: { file_path: '/logs/old.log' } };
const moved = { ...file, options: { file_path: '/logs/new.log' } };
const withOption = { ...file, options: { ...file.options, mode: '0640' } };
const backUpWith = (...audit: DeclaredAudit[]) => setup({ audit }).backUp();

// With the same seed, both clusters have the same keys, as in a rollback.
describe.each([
  ['a rollback', 1],
  ['another cluster', 2],
])('the audit devices in a restore into %s', (_, seed) => {
  it.each<[string, DeclaredAudit, DeclaredAudit, string]>([
    [
      'a moved file',
      file,
      moved,
      'differs in file_path (/logs/old.log in the snapshot, /logs/new.log in the cluster)',
    ],
    ['an added option', file, withOption, 'differs in mode.'],
    ['a removed option', withOption, file, 'differs in mode.'],
    ['another description', file, { ...file, description: 'main' }, 'differs in description.'],
    ['another type', file, { ...file, type: 'syslog' }, 'differs in type.'],
    ['a device that was local', { ...file, local: true }, file, 'differs in local.'],
    ['a name below the old one', file, { ...file, path: 'file-1/a' }, "overlaps the snapshot's file-1/."],
    ['a name above the old one', { ...file, path: 'file-1/a' }, file, "overlaps the snapshot's file-1/a/."],
  ])('are rejected before the upload for %s', async (_name, stored, configured, text) => {
    const { restore, uploads } = setup({ seed, audit: [configured] });
    const { code, message } = await failure(restore(await backUpWith(stored)));
    expect({ code, uploads }).toEqual({ code: 'RESTORE_NOT_APPLIED', uploads: [] });
    expect(message).toContain(text);
    expect(message).not.toContain('0640');
  });

  it.each<[string, DeclaredAudit[]]>([
    ['the same file', [file]],
    ['a second file', [file, { ...moved, path: 'file-2' }]],
    ['a new name', [{ ...moved, path: 'file-10' }]],
    ['no device', []],
  ])('are accepted with %s', async (_name, audit) => {
    expect((await setup({ seed, audit }).restore(await backUpWith(file))).state).toBe('applied');
  });

  it('are accepted if the cluster has enabled its different device through the API', async () => {
    const { vault, restore } = setup({ seed });
    await vault.sys.audit.enable(moved.path, { type: 'file', options: moved.options });
    expect((await restore(await backUpWith(file))).state).toBe('applied');
  });
});

describe('the comparison of audit devices', () => {
  it('is overruled by "allowAuditMismatch", which then prompts nobody', async () => {
    const { restore, uploads } = setup({ audit: [moved] });
    const backup = await backUpWith(file);
    await expect(restore(backup)).rejects.toThrow('set "allowAuditMismatch"');
    await restore(backup, { allowAuditMismatch: true });
    expect(uploads).toHaveLength(1);
    const next = vi.fn();
    const shares = { [Symbol.asyncIterator]: () => ({ next }) };
    await setup({ audit: [moved] }).restore(backup, { allowAuditMismatch: true, restart: undefined, shares });
    expect(next).not.toHaveBeenCalled();
  });

  type Shares = readonly string[];
  const mistyped = ([first = '', ...rest]: Shares) => [
    first.replace(/^./, digit => (digit === '0' ? '1' : '0')),
    ...rest.slice(0, 2),
  ];

  it.each<[string, Options, (shares: Shares) => Shares | undefined, string?]>([
    ['may be mistyped', {}, mistyped],
    ["needs the snapshot's key shares", {}, () => undefined],
    ['only its KMS', { seal: { type: 'transit' } }, shares => shares],
    ['was denied', {}, shares => shares, 'sys/audit'],
    ['denied or blocked', {}, shares => shares, 'sys/config/state/sanitized'],
  ])(
    'is reported as skipped in time to prevent the upload: %s',
    async (reason, options, sharesOf, denied = '') => {
      const { restore, failing, uploads } = setup({ ...options, seed: 2, audit: [moved] });
      const backup = await setup({ ...options, audit: [file] }).backUp();
      failing.set(denied, 403);
      const stop = new AbortController();
      const restoring = restore(backup, {
        restart: undefined,
        shares: sharesOf(backup.shares),
        signal: stop.signal,
        onProgress: ({ problem }) => problem?.includes(reason) && stop.abort(),
      });
      await expect(restoring).rejects.toThrow('Nothing was restored');
      expect(uploads).toEqual([]);
    },
  );

  it.each<[string, Options]>([
    ['without shares', {}],
    ['with auto-unseal', { seal: { type: 'transit' } }],
  ])('stops a rollback across a change %s, until "allowAuditMismatch" is set', async (_, options) => {
    const { vault, backUp, restore, uploads } = setup({ ...options, audit: [file] });
    const backup = await backUp();
    await vault.sys.audit.enable('second', { type: 'file', options: { file_path: '/logs/second.log' } });
    const plain = { restart: undefined, shares: undefined, force: false };
    const { code, message } = await failure(restore(backup, plain));
    expect([code, message, uploads]).toEqual([
      'RESTORE_NOT_APPLIED',
      expect.stringContaining('"allowAuditMismatch"'),
      [],
    ]);
    await restore(backup, { ...plain, allowAuditMismatch: true });
    expect(uploads).toHaveLength(1);
  });

  it('does not stop a rollback across a change if no device is declared in the configuration', async () => {
    const { vault, backUp, restore, uploads } = setup();
    const backup = await backUp();
    await vault.sys.audit.enable('second', { type: 'file', options: { file_path: '/logs/second.log' } });
    await restore(backup, { restart: undefined, shares: undefined, force: false });
    expect(uploads).toHaveLength(1);
  });

  it('is not reported as skipped if the encrypted devices are the same', async () => {
    const { restore, backUp } = setup({ audit: [file] });
    const onProgress = vi.fn();
    await restore(await backUp(), { restart: undefined, shares: undefined, onProgress });
    expect(JSON.stringify(onProgress.mock.calls)).not.toContain('audit');
  });

  it('needs no permission in a rollback', async () => {
    const { restore, failing } = setup({ audit: [moved] });
    failing.set('sys/audit', 403);
    await expect(restore(await backUpWith(file))).rejects.toThrow('differs in file_path');
  });

  it.each(['sys/audit', 'sys/config/state/sanitized'])(
    'stops the restore if %s fails, but not if it is denied',
    async path => {
      const { restore, failing, uploads } = setup({ seed: 2, audit: [moved] });
      const backup = await backUpWith(file);
      failing.set(path, 500);
      expect([(await failure(restore(backup))).code, uploads]).toEqual(['SERVER_ERROR', []]);
      failing.set(path, 403);
      await restore(backup);
      expect(uploads).toHaveLength(1);
    },
  );

  it('uses a list of shares without "restart", and names the audit configuration if they are of another cluster', async () => {
    const { restore, shares } = setup({ seed: 2, audit: [moved] });
    const backup = await backUpWith(file);
    await expect(restore(backup, { restart: undefined })).rejects.toThrow('differs in file_path');
    const { nextSteps } = await restore(backup, { restart: undefined, shares });
    expect(nextSteps.join()).toContain('If no node becomes active, check the audit configuration');
  });

  it.each([
    [3, {}],
    [0, { restart: undefined }],
  ])('reads only the %i shares that the restore needs', async (count, options) => {
    const { backUp, restore, shares } = setup({ audit: [file] });
    const left = [...shares];
    async function* prompt() {
      while (left.length > 0) yield left.pop() as string;
    }
    await restore(await backUp(), { ...options, shares: prompt() });
    expect(left).toHaveLength(shares.length - count);
  });

  it('prompts for shares without "restart" if the devices have changed', async () => {
    const backup = await backUpWith(file);
    async function* prompt() {
      yield* backup.shares;
    }
    const restoring = setup({ audit: [moved] }).restore(backup, { restart: undefined, shares: prompt() });
    await expect(restoring).rejects.toThrow('differs in file_path');
  });

  it('is named in the error if a restarted node does not take over', async () => {
    const { restore, backUp, restart, failing } = setup();
    const restartBroken: typeof restart = node =>
      restart(node).then(() => void failing.set('sys/leader', 503));
    const restoring = restore(await backUp(), { restart: restartBroken, timeoutMs: 5000 });
    await expect(restoring).rejects.toThrow(/steps remain: read the logs .* check the audit configuration/);
  });

  it('can be overruled in a drill', { tags: 'heavy' }, async () => {
    const { snapshot: source, shares } = await backUpWith(file);
    const { fake, nodeOf } = emptyCluster({ nodes: 1, audit: [moved], timing: { restoreMs: 0 } });
    const nodes = [{ ...nodeOf('node1'), restart: async () => fake.restart('node1') }];
    const start = async () => ({ nodes, stop: async () => {} });
    const drill = restoreDrill(
      { source, shares, start, login: vault => vault, canary: async () => true },
      { allowAuditMismatch: true },
    );
    expect((await drill).nodes).toHaveLength(1);
  });

  it('fails a drill right after its init', async () => {
    const { snapshot: source, shares } = await backUpWith(file);
    const node = { ...emptyCluster({ nodes: 1, audit: [moved] }).nodeOf('node1'), restart: async () => {} };
    const start = async () => ({ nodes: [node], stop: async () => {} });
    const drill = restoreDrill({ source, shares, start, login: vault => vault, canary: async () => true });
    expect(await failure(drill)).toMatchObject({
      step: 'initialize',
      message: expect.stringContaining('differs in file_path'),
    });
  });
});

it('a denied read does not make a session look up its token', async () => {
  const { vault, token, failing, backUp } = setup();
  const refused = vi.fn(async () => false);
  failing.set('sys/mounts', 403);
  await restoreSnapshot(vault.withAuthority({ current: () => token, refused }), (await backUp()).snapshot);
  expect(refused).not.toHaveBeenCalled();
});

const transit = { seal: { type: 'transit' } } as const;
const reconciled = ({ nextSteps }: { readonly nextSteps: readonly string[] }) =>
  nextSteps.map(step => /^reconcile (.*), unless this is a copy/.exec(step)?.[1]);

describe('the next steps of a restore', () => {
  it.each<Options>([{}, transit, { flavor: 'vault-2.0' }])(
    'name older and newer engines with external state, with %j',
    async options => {
      const { vault, backUp, restore } = setup(options);
      await vault.sys.mounts.enable('database', { type: 'kv' });
      expect((await restore(await backUp())).nextSteps).toEqual([]);
      await vault.sys.mounts.enable('old', { type: 'database' });
      await vault.sys.mounts.enable('ca', { type: 'pki' });
      const backup = await backUp();
      await vault.sys.mounts.enable('new', { type: 'database' });
      expect(reconciled(await restore(backup))).toEqual(['new/, old/', 'ca/']);
    },
  );

  it('name disabled engines and those of namespaces, without a permission', async () => {
    const { vault, backUp, restore, failing } = setup();
    await vault.write('sys/namespaces/team', {});
    await vault.write('team/sys/mounts/db', { type: 'database' });
    await vault.sys.mounts.enable('old', { type: 'database' });
    const backup = await backUp();
    await vault.sys.mounts.disable('old');
    failing.set('sys/mounts', 403);
    expect(reconciled(await restore(backup))).toEqual(['old/, team/db/']);
  });

  it('name an engine that was enabled after a keyring rotation', async () => {
    const { vault, backUp, restore } = setup();
    const backup = await backUp();
    await vault.write('sys/rotate', {});
    await vault.sys.mounts.enable('new', { type: 'database' });
    expect(reconciled(await restore(backup))).toEqual(['new/']);
  });

  it('mention static roles whose engine cannot be read', async () => {
    const { vault, backUp, restore, failing } = setup(transit);
    failing.set('sys/mounts', 403);
    expect((await restore(await backUp())).nextSteps).toEqual([]);
    await vault.sys.mounts.enable('db', { type: 'database' });
    await vault.write('db/config/shop', {
      plugin_name: 'postgresql-database-plugin',
      connection_url: 'postgresql://db',
      allowed_roles: '*',
    });
    await vault.write('db/static-roles/app', { db_name: 'shop', username: 'app', rotation_period: '24h' });
    expect(reconciled(await restore(await backUp()))).toEqual([
      'the database and cloud engines in sys/mounts of every namespace',
    ]);
  });

  it.each<[Options, string[]]>([
    [{}, ['db/, team/db/']],
    [transit, ['db/', 'the database and cloud engines in sys/mounts of every namespace']],
  ])('cover a static role in a namespace beside a named engine, with %j', async (options, expected) => {
    const { vault, backUp, restore } = setup(options);
    await vault.write('sys/namespaces/team', {});
    for (const prefix of ['', 'team/']) {
      await vault.write(`${prefix}sys/mounts/db`, { type: 'database' });
      await vault.write(`${prefix}db/config/shop`, {
        plugin_name: 'postgresql-database-plugin',
        connection_url: 'postgresql://db',
        allowed_roles: '*',
      });
      await vault.write(`${prefix}db/static-roles/app`, {
        db_name: 'shop',
        username: 'app',
        rotation_period: '24h',
      });
    }
    expect(reconciled(await restore(await backUp()))).toEqual(expected);
  });

  it.each<Options>([{}, transit])(
    'ignore a KV secret that is named like a static role, with %j',
    async options => {
      const { vault, backUp, restore } = setup(options);
      await vault.sys.mounts.enable('secret', { type: 'kv' });
      await vault.write('secret/static-role/app', { a: 1 });
      expect((await restore(await backUp())).nextSteps).toEqual([]);
    },
  );

  it.each([
    ['sys/expire/id/db/creds/app/1', true],
    ['namespaces/1/sys/expire/id/aws/creds/app/1', true],
    ['sys/expire/id/auth/userpass/login/creds/1', false],
    ['logical/1/app/creds/db', false],
  ])('count the record %s as a credential: %s', (key, expected) => {
    expect(credentialFolderOf(key) !== undefined).toBe(expected);
  });

  it('recognize external plugins by their names', async () => {
    const snapshot = ['openbao-plugin-secrets-aws', 'gcpkms', 'nomad', 'upload'].map(type => ({
      type,
      path: type,
      folders: [],
    }));
    expect(
      await findExternalState(
        setup().vault,
        { snapshot, cluster: [], credentialFolders: new Set() },
        undefined,
      ),
    ).toEqual([
      { kind: 'credentials', mounts: ['nomad', 'openbao-plugin-secrets-aws'] },
      { kind: 'keys', mounts: ['gcpkms'] },
    ]);
  });

  it.each<[Options, boolean]>([
    [{}, true],
    [transit, false],
  ])('mention keepUnsealed after a rekey with %j: %s', async (options, expected) => {
    const { vault, shares, backUp, restore } = setup(options);
    const backup = await backUp();
    await rekeyCluster(vault, {
      backup: false,
      shares,
      secret_shares: 3,
      secret_threshold: 2,
      keyStore: memoryStore(),
    });
    expect((await restore(backup)).nextSteps[0]?.includes('keepUnsealed')).toBe(expected);
  });
});
