import { describe, expect, it, onTestFinished, vi } from 'vitest';
import type { Transport } from '../../../src/http/transport.ts';
import {
  type MigrateSealOptions,
  migrateSeal,
  type SealMigrationPlan,
} from '../../../src/lifecycle/index.ts';
import { formatShare } from '../../../src/shamir/share-text.ts';
import { split } from '../../../src/shamir/split.ts';
import type { FakeFlavor } from '../../../src/testing/index.ts';
import { failure } from '../../support/failure.ts';
import { unsealedCluster } from '../../support/fake-cluster.ts';
import { responseOf } from '../../support/response-of.ts';
import { wrongShare } from '../../support/wrong-share.ts';
import { AbortProbe, unabortedRekeyRequests } from './abort-probe.ts';

type Seal = 'shamir' | 'transit' | 'awskms';
/** Returns fields that replace those of a response. With `errors`, the response gets the status 500. */
type Edit = (node: string, body: Record<string, unknown>) => object | false;

/** `steps` lists the step-downs and restarts. A `+` marks a restart that keeps the previous seal. */
function site(
  from: Seal = 'shamir',
  to: Seal = 'transit',
  flavor: FakeFlavor = 'vault-2.0',
  size = 3,
  probe = new AbortProbe(),
) {
  const { fake, shares, token, nodeOf } = unsealedCluster(
    { flavor, nodes: size, seed: 1, seal: { type: from } },
    { shares: 3, threshold: 2 },
  );
  const steps: string[] = [];
  const edits: Record<string, Edit> = {};
  const errors: Record<string, (node: string) => readonly [status: number, message: string] | false> = {};
  const transport = probe.wrap(fake.transport);
  const transportOf =
    (id: string): Transport =>
    async request => {
      const path = request.path.replace('/v1/sys/', '');
      if (path === 'step-down') steps.push(`${id} steps down`);
      const error = errors[path]?.(id);
      if (error) return responseOf(error[0], JSON.stringify({ errors: [error[1]] }));
      const response = await transport(request);
      const edit = edits[path];
      if (edit === undefined) return response;
      const body = JSON.parse(await response.text());
      Object.assign(body.data ?? body, edit(id, body.data ?? body));
      return responseOf(body.errors ? 500 : response.status, JSON.stringify(body));
    };
  const nodes = fake.nodes.map(({ id }) => nodeOf(id, { token, transport: transportOf(id) }));
  const restart: SealMigrationPlan['restart'] = ({ id }, { keepPreviousSeal }) => {
    steps.push(keepPreviousSeal ? `${id}+` : id);
    const previousSeal = keepPreviousSeal && from !== 'shamir' ? { type: from } : undefined;
    fake.restart(id, { seal: { type: to }, previousSeal });
  };
  const migrate = (plan: Partial<SealMigrationPlan> = {}, options: MigrateSealOptions = {}) =>
    migrateSeal(nodes, { backup: false, from, to, shares, restart, ...plan }, options);
  return { fake, nodes, shares, steps, edits, errors, restart, migrate };
}

const briefly = { timeoutMs: 500 };

describe('migrateSeal restarts no node', () => {
  it('if the shares belong to another cluster', async () => {
    const { migrate, steps } = site();
    const shares = split(new Uint8Array(32), { shares: 3, threshold: 2 }).map(one => formatShare(one, 'hex'));
    expect([(await failure(migrate({ shares }))).code, steps]).toEqual(['SHARES_REJECTED', []]);
  });

  it.each([
    ['a raft member is not among the given nodes', { node_id: 'node4' }, 'CLUSTER_MISMATCH'],
    ['only two of three members are voters', { voter: false }, 'QUORUM_AT_RISK'],
  ])('if %s', async (_, fields, code) => {
    const { migrate, steps, edits } = site();
    edits['storage/raft/configuration'] = (_node, { config }) => {
      Object.assign((config as { servers: object[] }).servers[2] ?? {}, fields);
      return false;
    };
    expect([(await failure(migrate())).code, steps]).toEqual([code, []]);
  });

  it.each([
    ['two nodes claim leadership', { is_self: true }, 'waiting for an active node'],
    ['another node has not caught up', { raft_applied_index: 1 }, 'to be unsealed and up to date'],
  ])('while %s', async (_, fields, message) => {
    const { migrate, steps, edits } = site();
    edits['leader'] = node => node === 'node3' && fields;
    await expect(migrate({}, briefly)).rejects.toThrow(message);
    expect(steps).toEqual([]);
  });

  it('and asks for no share if a voter is up to date but applies no new entry', async () => {
    const { migrate, nodes, steps, edits, shares } = site();
    const raft_applied_index = (await nodes[0]?.vault.sys.leader())?.raft_applied_index;
    edits['leader'] = node => node === 'node3' && { raft_applied_index };
    async function* prompt(): AsyncGenerator<string> {
      steps.push('prompt');
      yield* shares;
    }
    await expect(migrate({ shares: prompt() }, briefly)).rejects.toThrow('to be unsealed and up to date');
    expect(steps).toEqual([]);
  });

  it.each(['plan', 'options'])('if its %s argument has the unsupported flag "planOnly"', async where => {
    const { migrate, steps } = site();
    const dryRun = { planOnly: true } as never;
    await expect(where === 'plan' ? migrate(dryRun) : migrate({}, dryRun)).rejects.toThrow('planOnly');
    expect(steps).toEqual([]);
  });
});

it('migrateSeal stops after one restart if two addresses reach the same standby', async () => {
  const { migrate, steps, edits } = site();
  edits['seal-status'] = node => node === 'node3' && steps.length > 0 && { type: 'transit', migration: true };
  const { message } = await failure(migrate());
  expect([message, steps]).toEqual([expect.stringContaining('seem to reach one server'), ['node2+']]);
});

it("migrateSeal restarts standbys by node ID, whatever the caller's order", async () => {
  const { nodes, shares, restart, steps } = site();
  await migrateSeal(nodes.toReversed(), { backup: false, from: 'shamir', to: 'transit', shares, restart });
  expect(steps.slice(0, 2)).toEqual(['node2+', 'node3+']);
});

it('migrateSeal reports a node that takes long to catch up', async () => {
  const { migrate, steps, edits } = site();
  edits['leader'] = node => node === 'node2' && steps.length > 0 && { raft_applied_index: 1 };
  const onProgress = vi.fn();
  await failure(migrate({}, { timeoutMs: 30_000, onProgress }));
  expect(onProgress).toHaveBeenCalledWith(
    expect.objectContaining({ problem: expect.stringContaining('node2') }),
  );
});

describe('migrateSeal says that all nodes need the same key', () => {
  const first = /^migrateSeal: every node needs the same key/;
  const afterCause = /^migrateSeal: node2 did not come back: .*every node needs the same key/;

  it.each([
    ['shamir', 'transit', ['shares-proven']],
    ['transit', 'shamir', []],
  ] as const)('before the first restart from %s to %s: %j', async (from, to, expected) => {
    const advised: string[] = [];
    await site(from, to).migrate({}, { onProgress: ({ step, advice }) => advice && advised.push(step) });
    expect(advised).toEqual(expected);
  });

  it('first in the error of a node with another key', async () => {
    const { fake, migrate } = site();
    const restart: SealMigrationPlan['restart'] = ({ id }) =>
      fake.restart(id, { seal: { type: 'transit', key: id === 'node1' ? 'other' : 'unseal' } });
    await expect(migrate({ restart })).rejects.toThrow(first);
  });

  it.each([
    ['shamir', 'transit', true],
    ['transit', 'shamir', false],
  ] as const)('after the cause if a node does not start, from %s to %s: %s', async (from, to, says) => {
    const { fake, migrate } = site(from, to);
    const { message } = await failure(migrate({ restart: ({ id }) => fake.kill(id) }, briefly));
    expect([first.test(message), afterCause.test(message)]).toEqual([false, says]);
  });

  it.each([
    [403, 'permission denied', false],
    [500, 'internal error', true],
  ] as const)('if the status of the restarted node fails with %i %s: %s', async (status, text, says) => {
    const { migrate, steps, errors } = site();
    errors['seal-status'] = node => steps.includes(`${node}+`) && [status, text];
    const { message } = await failure(migrate({}, briefly));
    expect(message).toMatch(new RegExp(`node2 did not come back: .*${text}`));
    expect([afterCause.test(message), message.includes('names the same key')]).toEqual([says, says]);
  });
});

describe('migrateSeal stops', () => {
  it('before the next restart if a node that it has restarted goes down', async () => {
    const { fake, migrate, steps } = site();
    const onProgress: MigrateSealOptions['onProgress'] = ({ step, node }) => {
      if (step === 'unsealed') fake.kill(node);
    };
    await expect(migrate({}, { ...briefly, onProgress })).rejects.toThrow('node2 does not respond');
    expect(steps).toEqual(['node2+']);
  });

  it('if the "restart" callback does not configure the new seal, and sends that node no share', async () => {
    const { fake, migrate } = site();
    await expect(migrate({ restart: ({ id }) => fake.restart(id) })).rejects.toThrow(
      'node2 has the seal "shamir" after its restart',
    );
    expect(fake.requests.match({ path: 'sys/unseal' })).toEqual([]);
  });

  it("if a node's seal status still has migration: false after two restarts", async () => {
    const { migrate, steps, edits } = site();
    edits['seal-status'] = (_node, { sealed }) => !sealed && { migration: false };
    await expect(migrate()).rejects.toThrow('node2 has no pending migration after its restart');
    expect(steps).toEqual(['node2+', 'node2+']);
  });

  it('before it removes the previous seal if one node has not migrated its keys', async () => {
    const { migrate, steps, edits } = site('transit', 'shamir');
    edits['seal-status'] = (node, { sealed }) =>
      node === 'node1' && steps.includes('node1+') && !sealed && { migration: true };
    await expect(migrate({}, { timeoutMs: 15_000 })).rejects.toThrow('every node to have the migrated keys');
    expect(steps.at(-1)).toBe('node1+');
  });

  it('if a node that should unseal itself stays sealed, and sends it no share', async () => {
    const { fake, migrate, steps, edits } = site();
    edits['seal-status'] = (_node, { type }) => type === 'transit' && { sealed: true, migration: false };
    await expect(migrate({}, briefly)).rejects.toThrow('node2 did not unseal');
    expect([steps, fake.requests.match({ path: 'sys/unseal' })]).toEqual([['node2+'], []]);
  });

  it('with PERMISSION_DENIED if the request that checks for a pending migration is denied', async () => {
    const { migrate, steps, errors } = site('shamir', 'transit', 'openbao-2.7');
    let calls = 0;
    errors['unseal'] = () => ++calls > 2 && [403, 'permission denied'];
    expect([(await failure(migrate())).code, steps]).toEqual(['PERMISSION_DENIED', ['node2+']]);
  });

  it('with ABORTED if it is aborted during the second restart of a node that is down', async () => {
    const { fake, migrate } = site();
    fake.kill('node2');
    const stop = new AbortController();
    const restart: SealMigrationPlan['restart'] = (_node, { keepPreviousSeal }) => {
      if (!keepPreviousSeal) throw new Error('the service failed to start');
      stop.abort();
    };
    const rollback = migrate({ from: 'transit', to: 'shamir', restart }, { signal: stop.signal });
    expect((await failure(rollback)).code).toBe('ABORTED');
  });

  it('with ABORTED when it is aborted while the "restart" callback hangs', async () => {
    const stop = new AbortController();
    const restart = () => new Promise<void>(() => stop.abort());
    expect((await failure(site().migrate({ restart }, { signal: stop.signal }))).code).toBe('ABORTED');
  });
});

describe('migrateSeal', () => {
  it('restarts the leader last and after a step-down, and ends with only the new seal on each node', async () => {
    const { migrate, steps, shares } = site('transit', 'shamir');
    const given = [...shares.slice(0, 2), wrongShare(...shares)];
    expect(await migrate({ shares: given })).toEqual({
      shares: 'unseal',
      wrongShares: ['shares[2]'],
      nextSteps: [
        expect.stringContaining('run rekeyCluster now'),
        expect.stringContaining('keep its KMS key'),
        expect.stringContaining('did not rotate the keyring'),
      ],
    });
    expect(steps.join(', ')).toMatch(
      /^node2\+, node3\+, node1 steps down, node1\+, node1, node\d, (node\d) steps down, \1$/,
    );
  });

  it.each([
    ['shamir', 'transit'],
    ['transit', 'shamir'],
  ] as const)(
    'from %s to %s ends with a next step for a node that the second round skips',
    async (from, to) => {
      const { migrate, restart } = site(from, to);
      const { nextSteps } = await migrate({
        restart: (node, how) =>
          how.keepPreviousSeal || node.id !== 'node2' ? restart(node, how) : undefined,
      });
      expect(nextSteps?.at(-1)).toMatch(/^Keep the previous seal .*: node2\. No such restart was seen/);
    },
  );

  it('waits for a slow "restart" if no "timeoutMs" was given', async () => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
    onTestFinished(() => void vi.useRealTimers());
    const { migrate, restart } = site();
    const slowly: typeof restart = async (node, how) => {
      await Promise.resolve();
      // The asynchronous variant would also run each of the thousands of polls in between.
      vi.advanceTimersByTime(600_000);
      await vi.advanceTimersByTimeAsync(0);
      await restart(node, how);
    };
    expect((await migrate({ restart: slowly })).shares).toBe('recovery');
  });

  it('calls no second "restart" for a node whose first has timed out', async () => {
    const { fake, migrate } = site();
    fake.kill('node2');
    const restart = vi.fn<SealMigrationPlan['restart']>(
      (_node, { signal }) => new Promise((_, reject) => signal?.addEventListener('abort', reject)),
    );
    await expect(migrate({ from: 'transit', to: 'shamir', restart }, briefly)).rejects.toThrow(
      'did not return',
    );
    expect(restart).toHaveBeenCalledOnce();
  });

  it('does not run a virtual clock while "restart" takes real time', async () => {
    const { fake, migrate } = site();
    async function restart(): Promise<void> {
      using advance = vi.spyOn(fake.clock, 'advance');
      await new Promise(resolve => setTimeout(resolve, 20));
      throw new Error(`advanced ${advance.mock.calls.length} times`);
    }
    await expect(migrate({ restart })).rejects.toThrow('advanced 0 times');
  });

  it('passes the given node objects to "restart", and keeps an address that one of them has', async () => {
    const { fake, nodes, migrate, restart } = site();
    Object.assign(nodes[1] as object, { address: 'ssh.example' });
    const seen = new Map<object, string>();
    await migrate({
      restart(node, how) {
        seen.set(node, Object(node).address);
        return restart(node, how);
      },
    });
    expect(nodes.map(node => seen.get(node))).toEqual([
      fake.node('node1').url,
      'ssh.example',
      fake.node('node3').url,
    ]);
  });

  it.each([
    ['node', 'restarts node2'],
    ['other', 'pass exactly these nodes'],
  ])('matches members with generated IDs only by their host name (%s1.internal)', async (host, message) => {
    const { migrate, edits } = site();
    edits['storage/raft/configuration'] = (_node, { config }) => {
      for (const [at, server] of (config as { servers: object[] }).servers.entries())
        Object.assign(server, { node_id: crypto.randomUUID(), address: `${host}${at + 1}.internal:8201` });
      return false;
    };
    const restart: SealMigrationPlan['restart'] = ({ id }) => Promise.reject(new Error(`restarts ${id}`));
    await expect(migrate({ restart })).rejects.toThrow(message);
  });

  it('migrates a single node with "allowDowntime", without a step-down or the permission for one', async () => {
    const { migrate, steps, edits } = site('shamir', 'transit', 'vault-2.0', 1);
    edits['capabilities-self'] = () => ({ 'sys/step-down': ['deny'] });
    expect((await migrate({ allowDowntime: true })).nextSteps).toEqual([
      expect.stringContaining('keep these shares'),
      expect.stringContaining('Never delete the KMS key'),
      expect.stringContaining('did not rotate the keyring'),
    ]);
    expect(steps).toEqual(['node1+', 'node1']);
  });

  it('sends shares to OpenBao nodes when it resumes an aborted migration between two auto-unseal types', async () => {
    const { fake, migrate } = site('transit', 'awskms', 'openbao-2.7');
    const stop = new AbortController();
    const onProgress: MigrateSealOptions['onProgress'] = ({ step }) =>
      void (step === 'migrated' && stop.abort());
    await failure(migrate({}, { signal: stop.signal, onProgress }));
    fake.restart('node1', { seal: { type: 'awskms' }, previousSeal: { type: 'transit' } });
    expect((await migrate()).shares).toBe('recovery');
  });

  it('continues if an OpenBao standby responds to the last share with a seal type mismatch error', async () => {
    const { migrate, steps, edits } = site('shamir', 'transit', 'openbao-2.7');
    const mismatch = 'barrier seal type of "shamir" does not match loaded type of "transit"';
    edits['unseal'] = (node, { sealed }) => node === 'node2' && !sealed && { errors: [mismatch] };
    await migrate();
    expect(steps.slice(0, 2)).toEqual(['node2+', 'node3+']);
  });

  it('accepts a token that has "update" and "sudo" on sys/step-down', async () => {
    const { migrate, edits } = site();
    edits['capabilities-self'] = () => ({ 'sys/step-down': ['sudo', 'update'] });
    const restart = () => Promise.reject(new Error('the first restart'));
    await expect(migrate({ restart })).rejects.toThrow('the first restart');
  });

  it('restarts a sealed node first, without waiting for a node that is down', async () => {
    const { fake, migrate } = site('shamir', 'transit', 'vault-2.0', 5);
    fake.kill('node2');
    fake.seal('node3');
    const restart: SealMigrationPlan['restart'] = ({ id }) => Promise.reject(new Error(`restarts ${id}`));
    await expect(migrate({ restart }, briefly)).rejects.toThrow('restarts node3');
  });

  it('says in its next steps that the token may not check replication', async () => {
    const { migrate, errors } = site();
    errors['wrapping/wrap'] = () => [403, 'permission denied'];
    expect((await migrate()).nextSteps?.at(-1)).toContain('sys/wrapping/wrap');
  });

  it('resumes with a step-down if a successor has migrated the keys and failed', async () => {
    const { migrate, steps, errors } = site();
    errors['step-down'] = () => steps.length === 3 && [403, 'permission denied'];
    await failure(migrate());
    const mismatch = 'barrier seal type of "transit" does not match expected type of "shamir"';
    errors['seal-status'] = node => node === 'node1' && steps.length < 5 && [500, mismatch];
    await migrate();
    expect(steps.slice(3, 5)).toEqual(['node1 steps down', 'node1+']);
  });

  it('retries a step-down that failed during an election', async () => {
    const { migrate, errors } = site();
    let calls = 0;
    errors['step-down'] = () => ++calls === 1 && [500, 'internal error'];
    expect((await migrate()).shares).toBe('recovery');
  });

  it('resumes when every node has the new seal and waits for shares', async () => {
    const { fake, migrate } = site();
    for (const { id } of fake.nodes) fake.restart(id, { seal: { type: 'transit' } });
    expect((await migrate()).shares).toBe('recovery');
  });

  it('unseals the remaining nodes if unsealing some of them fails, and its error lists the failed nodes', async () => {
    const { fake, nodes, migrate, errors } = site();
    for (const { id } of fake.nodes) fake.restart(id, { seal: { type: 'transit' } });
    errors['unseal'] = node => node !== 'node3' && [403, 'permission denied'];
    await expect(migrate()).rejects.toThrow(`also failed on ${fake.node('node2').url} (PERMISSION_DENIED)`);
    expect((await nodes[2]?.vault.sys.sealStatus())?.sealed).toBe(false);
  });

  it('names every node that it could not unseal in the stack of its error too', async () => {
    const { fake, migrate, errors } = site();
    for (const { id } of fake.nodes) fake.restart(id, { seal: { type: 'transit' } });
    // V8 fixes a stack when it is first read, which happens here when the error gets its advice on the KMS.
    errors['unseal'] = () => [500, 'failed to decrypt encrypted stored keys'];
    const { message, stack } = await failure(migrate());
    expect(message).toContain(fake.node('node3').url);
    expect(stack).toContain(message);
  });

  it('cancels a pending rekey and proceeds if the "takeOver" option is set', async () => {
    const { nodes, migrate } = site();
    await nodes[0]?.vault.request('POST /sys/rekey/init', {
      body: { secret_shares: 1, secret_threshold: 1 },
    });
    const restart = () => Promise.reject(new Error('the first restart'));
    await expect(migrate({ restart }, { takeOver: true })).rejects.toThrow('the first restart');
    expect(await nodes[0]?.vault.request('GET /sys/rekey/init')).toMatchObject({ started: false });
  });
});

describe('an abort of migrateSeal', () => {
  it.each<[string, RegExp, readonly string[]]>([
    ['reads the state of the nodes', /^seal-status$/, []],
    ['requests a step-down', /step-down$/, unabortedRekeyRequests],
  ])('cancels the request in flight while migrateSeal %s', async (_, at, unaborted) => {
    const probe = new AbortProbe(at);
    const { migrate } = site('shamir', 'transit', 'vault-2.0', 3, probe);
    expect((await failure(migrate({}, { signal: probe.signal }))).code).toBe('ABORTED');
    expect([probe.hasAbortedRequest, probe.withoutSignal]).toEqual([true, unaborted]);
  });

  it('throws ABORTED even if unsealing an earlier node had failed', async () => {
    const probe = new AbortProbe(/unseal$/);
    const { fake, migrate, errors } = site('shamir', 'transit', 'vault-2.0', 3, probe);
    for (const id of ['node2', 'node3']) fake.restart(id, { seal: { type: 'transit' } });
    errors['unseal'] = node => node === 'node2' && [403, 'permission denied'];
    expect((await failure(migrate({}, { signal: probe.signal }))).code).toBe('ABORTED');
  });
});

it('migrateSeal does not mistake a node that restarts beside another for a second address of that one', async () => {
  const { fake, allNodes, token, shares, vault } = unsealedCluster({ nodes: 5 });
  const crashing = ['node5'];
  await migrateSeal(allNodes({ token }), {
    backup: false,
    from: 'shamir',
    to: 'transit',
    shares,
    restart({ id }) {
      for (const one of [id, ...crashing.splice(0)]) fake.restart(one, { seal: { type: 'transit' } });
    },
  });
  expect(await vault.sys.sealStatus()).toMatchObject({ type: 'transit', migration: false });
});
