import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { VaultClient } from '../../src/client.ts';
import {
  type AppRoleCredentials,
  type BootstrapPlan,
  bootstrapCluster,
  findLeader,
  type KeyStore,
  listBackups,
  rekeyCluster,
  restoreSnapshot,
  storedShares,
  takeBackup,
  unsealNode,
  withRootToken,
} from '../../src/lifecycle/index.ts';
import { keyFile } from '../../src/node/keys/key-file.ts';
import { MemoryStore } from '../unit/lifecycle/memory-store.ts';
import { failure } from './errors.ts';
import { type Subject, type SubjectNode, start } from './target.ts';

const init = { secret_shares: 3, secret_threshold: 2 };

describe('on a cluster that is bootstrapped, backed up, rekeyed and restored,', () => {
  const credentials = new Map<string, AppRoleCredentials>();
  let folder: string;
  let subject: Subject;
  let vault: VaultClient;
  let first: KeyStore;
  let second: KeyStore;
  async function setUp(): Promise<void> {
    folder = mkdtempSync(join(tmpdir(), 'generations-'));
    subject = await start({ timing: 'restore' });
    vault = subject.connect({ clock: subject.clock });
    first = await keyFile(join(folder, 'first.json'));
    second = await keyFile(join(folder, 'second.json'));
  }
  async function tearDown(): Promise<void> {
    await subject.stop();
    rmSync(folder, { recursive: true });
  }
  beforeAll(setUp);
  afterAll(tearDown);

  async function logIn(role: string): Promise<VaultClient> {
    const { mount, role_id, secret_id } = credentials.get(role) as AppRoleCredentials;
    return vault.withToken((await vault.auth.approle(mount).login({ role_id, secret_id })).client_token);
  }

  async function bootstrap(keyStore: KeyStore, changes: Partial<BootstrapPlan> = {}): Promise<string> {
    const { nextSteps } = await bootstrapCluster([{ id: 'node1', vault }], {
      init,
      keyStore,
      emergencyLogin: true,
      policies: {
        admin: 'path "*" { capabilities = ["create", "read", "update", "delete", "list", "sudo"] }',
      },
      appRoles: {
        approle: { admin: { token_policies: ['admin'], secret_id_ttl: '24h', secret_id_num_uses: 50 } },
      },
      deliver: issued => void credentials.set(issued.role, issued),
      admin: () => logIn('admin'),
      ...changes,
    });
    return nextSteps.join('\n');
  }

  it("bootstrapCluster reports in each run when the administrator's secret ID expires", async () => {
    expect(await bootstrap(first)).toMatch(
      /^the administrator's secret_id .* expires at \S+Z and allows 49 more logins.*$/,
    );
    expect(await bootstrap(first)).toMatch(
      /^the administrator's .* allows 48 more logins.*rotateSecretId.*$/,
    );
  });

  it('the break-glass login can generate a root token, but cannot write a policy or take a snapshot', async () => {
    const emergency = await logIn('emergency');
    expect((await failure(emergency.sys.policies.write('own', '# none'))).code).toBe('PERMISSION_DENIED');
    expect((await failure(emergency.raft.snapshot())).code).toBe('PERMISSION_DENIED');
    const token = await withRootToken(emergency, storedShares(first), root => root.auth.token.lookupSelf());
    expect(token.policies).toEqual(['root']);
  });

  it('the key share file and a backup both record which set of key shares is current', async () => {
    const backups = new MemoryStore();
    const backup = await takeBackup(await logIn('admin'), backups);
    expect(backup.mark).toMatchObject({
      seal: 'shamir',
      shares: 3,
      threshold: 2,
      generation: expect.any(String),
    });
    const listed = (await listBackups(backups)).backups[0]?.mark;
    expect(await first.loadMark?.()).toEqual(listed);
  });

  it('bootstrapCluster reports the mismatch if its plan has 3 of 5 key shares and the cluster has 2 of 3', async () => {
    expect(await bootstrap(first, { init: { secret_shares: 5, secret_threshold: 3 } })).toContain(
      'the plan asks for 3 of 5 key shares, but the cluster has 2 of 3 key shares',
    );
  });

  it('bootstrapCluster reports a key share file from before a rekey as outdated, even if the file has no metadata', async () => {
    const path = join(folder, 'unmarked.json');
    writeFileSync(path, JSON.stringify({ keys: (await first.load())?.keys }), { mode: 0o600 });
    const unmarked = await keyFile(path);
    expect(await bootstrap(unmarked)).not.toContain('outdated');
    await rekeyCluster(await logIn('admin'), {
      backup: false,
      ...init,
      shares: storedShares(first),
      keyStore: second,
    });
    expect(await bootstrap(first)).toContain('first.json is outdated');
    await expect(bootstrap(unmarked)).rejects.toThrow('unmarked.json is outdated');
    expect(await bootstrap(second)).not.toContain('outdated');
  });

  it('a backup from before the rekey is restored only with force: true, and then needs the old shares to unseal', async () => {
    // Vault sometimes deadlocks at the start of a restore, so each attempt of this test has a server of its own.
    await tearDown().then(setUp);
    await bootstrap(first);
    const admin = await logIn('admin');
    const backups = new MemoryStore();
    const backup = await takeBackup(admin, backups);
    await rekeyCluster(admin, { backup: false, ...init, shares: storedShares(first), keyStore: second });

    const source = () => backups.read(backup.snapshot);
    const phases = new Set<string>();
    const rejection = await failure(
      restoreSnapshot(admin, source, { onProgress: ({ phase }) => phases.add(phase) }),
    );
    expect(rejection.message).toContain(
      `2 of 3 unseal shares, generation ${backup.mark?.generation}; the cluster has`,
    );
    expect([...phases]).toEqual(['verify']);

    const { addresses: _, ...previousMark } = (await second.loadMark?.()) ?? expect.unreachable();
    const report = await restoreSnapshot(admin, source, { force: true });
    expect(report).toMatchObject({
      differences: ['shares'],
      shares: {
        valid: 'snapshot',
        mark: { generation: backup.mark?.generation },
        previousMark,
      },
    });
    expect(report.nextSteps.join()).toMatch(/keep the shares from before the restore.*run rekeyCluster/);
    const [node] = subject.nodes as [SubjectNode];
    await node.kill();
    await node.start();
    expect((await failure(bootstrap(second))).message).toContain(`The shares came from ${second.name}`);
    await unsealNode(vault, storedShares(first));
    await findLeader(vault, { timeoutMs: 60_000 });
    expect(await bootstrap(first)).not.toContain('outdated');
  });
});

it('a server without raft can be bootstrapped, but autopilot settings and backups are rejected', async () => {
  const subject = await start({ storage: 'inmem' });
  try {
    const vault = subject.connect({ clock: subject.clock });
    const nodes = [{ id: 'node1', vault }];
    let root = vault;
    const plan: BootstrapPlan = {
      init,
      mounts: { secret: { type: 'kv-v2' } },
      onKeys: keys => {
        root = vault.withToken(keys.root_token);
      },
    };
    const needsRaft = {
      code: 'UNSUPPORTED_BY_SERVER',
      message: expect.stringContaining('uses "inmem" storage'),
    };
    expect(await failure(bootstrapCluster(nodes, { ...plan, autopilot: {} }))).toMatchObject(needsRaft);
    expect(await bootstrapCluster(nodes, plan)).toMatchObject({
      initialized: true,
      nodes: [{ state: 'active' }],
    });
    expect((await root.kv('secret').write('a', { b: 1 })).version).toBe(1);
    expect(await failure(takeBackup(root, new MemoryStore()))).toMatchObject(needsRaft);
  } finally {
    await subject.stop();
  }
});
