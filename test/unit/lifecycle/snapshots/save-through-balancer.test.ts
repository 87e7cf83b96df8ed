import { describe, expect, test } from 'vitest';
import type { Transport, TransportRequest } from '../../../../src/http/transport.ts';
import { saveSnapshot } from '../../../../src/lifecycle/index.ts';
import { unsealedCluster } from '../../../support/fake-cluster.ts';
import { responseOf } from '../../../support/response-of.ts';
import { networkError } from '../../http/scripted-transport.ts';

const sink = {
  open: async () => ({ write: async () => {}, commit: async () => undefined, discard: async () => {} }),
};
const address = 'http://balancer:8200';

describe.each(['openbao-2.7', 'vault-2.0'] as const)('through a load balancer in front of %s,', flavor => {
  /** Returns a client of the balancer. `stale` nodes serve a snapshot from before the last write. */
  async function balanced(choose: (request: TransportRequest) => number, stale: number[] = []) {
    const { fake, vault, connect } = unsealedCluster({ flavor });
    const old = await new Response(await vault.raft.snapshot()).arrayBuffer();
    await vault.sys.mounts.enable('new', { type: 'kv' });
    fake.clock.advance('5s');
    const { index } = await saveSnapshot(vault, sink);
    const transport: Transport = async request => {
      expect(request.origin).toBe(address);
      const at = choose(request) % 3;
      const response = await fake.transport({ ...request, origin: fake.nodes[at]!.url });
      if (!request.streams || response.status !== 200 || !stale.includes(at)) return response;
      return { ...response, header: name => response.header(name), stream: () => new Response(old).body! };
    };
    return { index, client: connect({ address, nodes: [], transport }) };
  }

  test.each([0, 1, 2])('saveSnapshot needs one attempt if round robin begins at node %i', async turn => {
    const { client, index } = await balanced(() => turn++);
    expect(await saveSnapshot(client, sink)).toMatchObject({ attempts: 1, index });
  });

  test.each([0, 1, 2])(
    'saveSnapshot gets past lagging standbys if round robin begins at node %i',
    async turn => {
      const { client, index } = await balanced(() => turn++, [1, 2]);
      expect(await saveSnapshot(client, sink)).toMatchObject({ index });
    },
  );

  test.each(['before', 'after'])('a reset %s the download does not let a stale snapshot pass', async when => {
    let [turn, isDone, wasReset] = [0, false, false];
    const { client } = await balanced(
      ({ streams, onCertificate }) => {
        isDone ||= streams === true;
        if (!onCertificate || wasReset || isDone !== (when === 'after'))
          return streams ? 1 : onCertificate ? turn++ : 0;
        wasReset = true;
        throw networkError('ECONNRESET');
      },
      [1],
    );
    await expect(saveSnapshot(client, sink, { attempts: 1 })).rejects.toThrow(/redirects to|lags behind/);
  });

  test('a stale snapshot does not pass if the standbys leave the pool after the download', async () => {
    let turn = 0;
    const { client } = await balanced(({ streams }) => (streams || turn++ < 2 ? 1 : 0), [1]);
    await expect(saveSnapshot(client, sink, { attempts: 1 })).rejects.toThrow(/redirects to|lags behind/);
  });

  test('saveSnapshot stores nothing if every download reaches a lagging standby', async () => {
    let turn = 0;
    const { client } = await balanced(({ streams }) => (streams ? 1 : turn++), [1]);
    await expect(saveSnapshot(client, sink)).rejects.toThrow(
      flavor === 'vault-2.0' ? 'redirects to' : 'lags behind',
    );
  });
});

describe('through a TCP load balancer whose standbys name no leader,', () => {
  /** The client's connection stays at a standby. New ones reach the leader after `electionMs`. */
  function save(electionMs: number) {
    const { fake, clock, connect } = unsealedCluster({ flavor: 'vault-2.0' });
    const electedMs = clock.monotonicMs() + electionMs;
    let turn = 0;
    const transport: Transport = async request => {
      const isNew = request.onCertificate || request.streams;
      const at = isNew && clock.monotonicMs() >= electedMs ? ++turn % 3 : 1;
      if (at > 0 && request.path === '/v1/sys/leader')
        return responseOf(200, '{"ha_enabled":true,"is_self":false,"leader_address":""}');
      return await fake.transport({ ...request, origin: fake.nodes[at]!.url });
    };
    return saveSnapshot(connect({ address, nodes: [], transport }), sink, { leaderTimeoutMs: 20_000 });
  }

  test.each([0, 12_000])('saveSnapshot finds a leader that is elected after %i ms', async electionMs => {
    expect(await save(electionMs)).toMatchObject({ attempts: 1 });
  });

  test('saveSnapshot gives up after leaderTimeoutMs', async () => {
    await expect(save(24_000)).rejects.toThrow(/no node is active.*load balancer/);
  });
});
