import { systemClock } from '../../src/core/clock.ts';
import type { Transport } from '../../src/http/transport.ts';
import type { Fake, FakeFlavor } from '../../src/testing/index.ts';
import { clientRandom, createFakeCluster, createFakeVault } from '../support/fakes.ts';
import { movingClock } from '../support/moving-clock.ts';
import { connector } from './connect.ts';
import type { StartOptions, Subject, SubjectNode } from './target.ts';

/** Creates fakes in this process. Tests advance their clock instead of waiting. */
export function startFakes(flavor: FakeFlavor, options: StartOptions): Subject {
  const { nodes: count = 1, storage = 'raft', audit = false, allowApiAudit, disableStandbyReads } = options;
  const settings = {
    flavor,
    ...(allowApiAudit !== undefined && { unsafeAllowApiAudit: allowApiAudit }),
    ...(disableStandbyReads !== undefined && { disableStandbyReads }),
    ...(audit &&
      flavor.startsWith('openbao') && {
        audit: [{ type: 'file', path: 'file', options: { file_path: 'audit.log' } }],
      }),
  };
  if (storage === 'inmem') {
    const fake = createFakeVault({ ...settings, storage, state: 'uninitialized' });
    return subjectOf(fake, [singleNode(fake.url)], fake.fetch);
  }
  const fake = createFakeCluster({ ...settings, nodes: count });
  const nodes = fake.nodes.map(({ id, url, clusterAddress }): SubjectNode => {
    return {
      id,
      address: url,
      clusterAddress,
      kill: async () => fake.kill(id),
      start: async () => fake.restart(id),
      pause: async () => fake.pause(id),
      resume: () => fake.resume(id),
      fillDisk() {
        const fault = fake.faults.storage('full', { node: id });
        return () => fault.remove();
      },
      wipe: async () => fake.wipe(id),
    };
  });
  return subjectOf(fake, nodes, fake.node('node1').fetch);
}

function subjectOf(fake: Fake, nodes: readonly SubjectNode[], fetch: typeof globalThis.fetch): Subject {
  let nowMs = fake.clock.now();
  // Clients wait in real time, as on a real server, but begin with the fake's date, which never repeats.
  const clock = { ...systemClock, nowMs: () => nowMs++ };
  const connect = connector(nodes, fake.transport, { clock, random: clientRandom() });
  let turn = 0;
  const balanced: Transport = request => {
    const origin = nodes[turn++ % nodes.length]?.address ?? '';
    return fake.transport({ ...request, origin });
  };
  return {
    nodes,
    fake,
    vault: connect(),
    connect,
    fetch,
    transport: fake.transport,
    balancer: async () => ({ address: 'http://balancer', transport: balanced }),
    clock: movingClock(fake),
    auditLog: node =>
      fake.audit
        .lines(node && { node: node.id })
        .map(line => `${line}\n`)
        .join(''),
    passTime: async ms => fake.clock.advance(ms),
    async eventually(what, probe, { timeoutMs = 60_000 } = {}) {
      // The clock also advances during a probe, because a fake can be unresponsive for some seconds of virtual time.
      const ticker = setInterval(() => fake.clock.advance(100), 1);
      try {
        const end = fake.clock.now() + timeoutMs;
        for (let last: unknown; ; fake.clock.advance(100)) {
          try {
            const result = await probe();
            if (result !== undefined && result !== false) return result;
          } catch (error) {
            last = error;
          }
          if (fake.clock.now() >= end) {
            throw new Error(`timed out after ${timeoutMs} ms of virtual time waiting until ${what}`, {
              cause: last,
            });
          }
        }
      } finally {
        clearInterval(ticker);
      }
    },
    logs: () =>
      fake
        .trace()
        .map(event => JSON.stringify(event))
        .join('\n'),
    stop: async () => {},
  };
}

/** A server on in-memory storage, which cannot be killed, restarted, paused or wiped. */
function singleNode(address: string): SubjectNode {
  const never = (): never => {
    throw new Error('start it on raft storage to kill, pause or wipe it');
  };
  return {
    id: 'node1',
    address,
    clusterAddress: '',
    kill: never,
    start: never,
    pause: never,
    resume: never,
    fillDisk: never,
    wipe: never,
  };
}
