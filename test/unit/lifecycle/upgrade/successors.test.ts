import { describe, expect, it } from 'vitest';
import type { Transport } from '../../../../src/http/transport.ts';
import { addNode, migrateSeal, replaceNode, type UpgradePlan } from '../../../../src/lifecycle/index.ts';
import { responseOf } from '../../../support/response-of.ts';
import { oldFake, type Shape } from './old-fake.ts';

type Response = ReturnType<typeof responseOf>;

/** A cluster in which `responses` replace those of the fake, by the path below `sys/`. */
async function site(shape?: Shape) {
  const old = await oldFake(shape);
  const { fake, restarted: steps, rootToken, keys: shares } = old;
  const responses: Record<string, (id: string) => Response | false> = {};
  const transport: Transport = async request => {
    const path = request.path.replace('/v1/sys/', '');
    if (path === 'step-down') steps.push(path);
    const id = fake.nodes.find(({ url }) => url === request.origin)?.id ?? '';
    return responses[path]?.(id) || (await fake.transport(request));
  };
  const vault = old.connect(transport);
  const restart =
    (changes?: Parameters<typeof fake.restart>[1]) =>
    ({ id }: { readonly id: string }): void => {
      steps.push(id);
      fake.restart(id, changes);
    };
  const redirect: Response = {
    ...responseOf(307, ''),
    header: name => (name.toLowerCase() === 'location' ? `${fake.node('node1').url}/v1/sys` : undefined),
  };
  const nodes = fake.nodes.map(({ id, url }) => ({ id, vault: vault.withNode(url).withToken(rootToken) }));
  return {
    fake,
    root: old.root,
    admin: vault.withToken(rootToken),
    shares,
    steps,
    responses,
    redirect,
    upgrade: () => old.upgrade({}, {}, vault),
    roll: (plan?: Partial<UpgradePlan>) =>
      old.upgrade({ to: undefined, backup: undefined, restart: restart(), ...plan }, {}, vault),
    migrate: () =>
      migrateSeal(
        nodes,
        {
          backup: false,
          from: 'shamir',
          to: 'transit',
          shares,
          restart: restart({ seal: { type: 'transit' } }),
        },
        { timeoutMs: 40_000 },
      ),
    /** After a step-down, no node is active for as long as `elected` names one. */
    whileElected(elected: (sinceMs: number) => string | false): void {
      let beganMs: number | undefined;
      responses['leader'] = () => {
        if (!steps.includes('step-down')) return false;
        beganMs ??= fake.clock.now();
        const id = elected(fake.clock.now() - beganMs);
        return (
          id !== false &&
          responseOf(
            200,
            JSON.stringify({ ha_enabled: true, is_self: false, leader_address: fake.node(id).url }),
          )
        );
      };
    },
  };
}

const healthy = ['node2', 'node3', 'step-down', 'node1'];

describe('an OpenBao standby that forwards reads after its restart', () => {
  it.each(['roll', 'upgrade'] as const)('stops "%s", and the next run restarts it first', async procedure => {
    const { steps, responses, redirect, [procedure]: run } = await site();
    responses['internal/ui/mounts'] = id => id === 'node3' && steps.length === 2 && redirect;
    await expect(run()).rejects.toThrow(
      /node3 is unsealed but does not finish its setup.*Restarted nodes: node2, node3\./,
    );
    await run();
    expect(steps.slice(2)).toEqual([
      'node3',
      ...(procedure === 'roll' ? ['node2', 'step-down'] : []),
      'node1',
    ]);
  });

  it('stops a seal migration before the step-down', async () => {
    const { steps, responses, redirect, migrate } = await site();
    responses['internal/ui/mounts'] = () => redirect;
    responses['health'] = id => steps.includes(id) && responseOf(500, '{"errors":[]}');
    await expect(migrate()).rejects.toThrow('node2 is unsealed but does not finish its setup');
    expect(steps).toEqual(['node2', 'node3']);
  });

  it('passes if it is a non-voter', async () => {
    const { fake, root, steps, responses, redirect, roll } = await site({ nodes: 4 });
    await root.write('sys/storage/raft/demote', { server_id: 'node4' });
    fake.clock.advance('30s');
    responses['internal/ui/mounts'] = id => id === 'node4' && redirect;
    await roll();
    expect(steps.at(-1)).toBe('node1');
  });

  it('passes if it has "disable_standby_reads"', async () => {
    const { steps, responses, redirect, roll } = await site();
    responses['internal/ui/mounts'] = responses['host-info'] = () => redirect;
    expect([(await roll()).unchecked, steps]).toEqual([[], healthy]);
  });

  it('passes if its setup is only slow', async () => {
    const { steps, responses, redirect, roll } = await site();
    let polls = 0;
    responses['internal/ui/mounts'] = () => ++polls < 15 && redirect;
    await roll();
    expect(steps).toEqual(healthy);
  });
});

it('replaceNode removes nobody for a new node whose setup fails, and addNode throws too', async () => {
  const { fake, admin, shares, responses, redirect } = await site();
  const { id, url } = fake.add();
  const change = { oldId: 'node3', node: { id, vault: admin.withNodes([url]) }, join: { shares } };
  responses['internal/ui/mounts'] = queried => queried === id && redirect;
  await expect(replaceNode(admin, change)).rejects.toThrow(/node4 is unsealed but.*node3 was not removed/);
  await expect(addNode(admin, change.node, change.join)).rejects.toThrow('cannot become active');

  // This is how a node with "disable_standby_reads" responds.
  responses['host-info'] = () => redirect;
  expect((await addNode(admin, change.node, change.join)).nextSteps).toEqual([]);
  expect((await replaceNode(admin, change)).changed).toBe(true);
});

describe('the step-down before the restart of the leader', () => {
  it.each(['roll', 'migrate'] as const)(
    'names the nodes that "%s" has restarted if it fails',
    async procedure => {
      const { responses, whileElected, [procedure]: run } = await site({ product: 'vault' });
      responses['step-down'] = () => responseOf(204, '');
      whileElected(sinceMs => sinceMs < 10_000 && 'node2');
      await expect(run()).rejects.toThrow('Restarted nodes: node2, node3.');
    },
  );

  it('waits for a successor that is slow', async () => {
    const { steps, whileElected, roll } = await site();
    whileElected(sinceMs => sinceMs < 30_000 && 'node2');
    await roll();
    expect(steps).toEqual(healthy);
  });

  it('says how to get an active node if none is left', async () => {
    const { whileElected, roll } = await site();
    whileElected(() => 'node2');
    await expect(roll()).rejects.toThrow('A run needs an active node');
  });

  it.each([
    ['is denied', 403, '{"errors":["permission denied"]}'],
    ['is not mocked', 501, ''],
  ])('is reported as unchecked if it %s', async (_, status, body) => {
    const { steps, responses, roll } = await site();
    responses['step-down'] = () => responseOf(status, body);
    expect([(await roll()).unchecked, steps]).toEqual([[expect.stringContaining('sys/step-down')], healthy]);
  });

  it('is left out in an upgrade, and in a cluster that accepts downtime', async () => {
    const [three, two] = [await site(), await site({ nodes: 2 })];
    await three.upgrade();
    await two.roll({ allowDowntime: true });
    expect([three.steps.join(), two.steps.join()]).toEqual(['node2,node3,node1', 'node2,node1']);
  });
});
