import { describe, expect, it } from 'vitest';
import type { Transport } from '../../../../src/http/transport.ts';
import { removeNode } from '../../../../src/lifecycle/members/change-member.ts';
import { failure } from '../../../support/failure.ts';
import { unsealedCluster } from '../../../support/fake-cluster.ts';

interface Scenario {
  /** How many reads of autopilot's state after the removal still list node4, as a non-voter. */
  readonly staleReads: number;
  /** Autopilot promotes node4 just before this read of its state. */
  readonly promotedAtRead?: number;
  /** Whether the configuration lists node4 as a voter before the removal. */
  readonly voter?: boolean;
  /** Whether a gateway removes the header `Cache-Control`. */
  readonly gateway?: boolean;
  /** Whether a request for autopilot's state gets a 404. */
  readonly noState?: boolean;
}

/** The fake's autopilot is never stale, so the transport adds node4 to the responses of three nodes. */
function withStaleAutopilot({ staleReads, promotedAtRead, voter = false, gateway, noState }: Scenario) {
  const { fake, connect } = unsealedCluster();
  if (noState) fake.faults.on({ path: '/v1/sys/storage/raft/autopilot/state' }).respond(404, { errors: [] });
  const node4 = { listed: true, voter };
  /** The requests from the first removal on. */
  const requests: string[] = [];
  const count = (name: string): number => requests.filter(request => request === name).length;
  const transport: Transport = async request => {
    const response = await fake.transport(request);
    const name = request.path.split('/').at(-1) ?? '';
    if (name === 'remove-peer' || requests.length > 0) requests.push(name);
    if (name === 'remove-peer') node4.listed = false;
    if (response.status !== 200 || (name !== 'state' && name !== 'configuration')) return response;
    const body = JSON.parse(await response.text());
    if (name === 'state') {
      if (count('state') === promotedAtRead) Object.assign(node4, { listed: true, voter: true });
      const { servers, leader } = body.data;
      if (count('state') <= staleReads)
        servers.node4 = { ...servers[leader], id: 'node4', status: 'non-voter' };
    } else if (node4.listed) {
      body.data.config.servers.push({
        node_id: 'node4',
        address: 'node4:8201',
        leader: false,
        voter: node4.voter,
      });
    }
    return {
      ...response,
      header: header => (gateway && header === 'cache-control' ? undefined : response.header(header)),
      text: async () => JSON.stringify(body),
    };
  };
  return { vault: connect({ transport }), node4, requests, count };
}

describe('removeNode for a non-voter that autopilot may still promote', () => {
  it.each<[string, Scenario]>([
    ['while the autopilot state is stale', { staleReads: 5, promotedAtRead: 3 }],
    ['between the reads of the configuration and the state', { staleReads: 0, promotedAtRead: 1 }],
    ['behind a gateway that changes headers', { staleReads: 5, promotedAtRead: 3, gateway: true }],
    ['although it was already a voter before the removal', { staleReads: 5, promotedAtRead: 3, voter: true }],
  ])('removes the node again if a late promotion re-adds it %s', async (_, scenario) => {
    const { vault, node4, count } = withStaleAutopilot(scenario);
    await removeNode(vault, 'node4');
    expect(count('remove-peer')).toBe(2);
    expect(count('state')).toBeGreaterThan(scenario.staleReads);
    expect(node4.listed).toBe(false);
  });

  it('times out if the autopilot state keeps listing the removed node', async () => {
    const { vault, count } = withStaleAutopilot({ staleReads: Infinity });
    expect((await failure(removeNode(vault, 'node4', { timeoutMs: 3000 }))).code).toBe('NOT_CONVERGED');
    expect(count('remove-peer')).toBe(1);
  });

  it('can be aborted while the autopilot state still lists the removed node', async () => {
    const { vault, count } = withStaleAutopilot({ staleReads: Infinity });
    const controller = new AbortController();
    const onProgress = (): void => {
      if (count('state') === 2) controller.abort();
    };
    const error = await failure(removeNode(vault, 'node4', { signal: controller.signal, onProgress }));
    expect(error.code).toBe('ABORTED');
  });

  it.each<[string, Scenario]>([
    ['if autopilot has already promoted the node', { staleReads: 0, voter: true }],
    ['if the autopilot state is unavailable', { staleReads: 0, noState: true }],
  ])('confirms the removal without repeated polling %s', async (_, scenario) => {
    const { vault, requests } = withStaleAutopilot(scenario);
    await removeNode(vault, 'node4');
    expect(requests).toEqual(['remove-peer', 'configuration', 'state', 'wrap']);
  });
});
