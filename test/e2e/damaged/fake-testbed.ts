import { onAbort } from '../../../src/core/on-abort.ts';
import type { Transport } from '../../../src/http/transport.ts';
import type { FakeSeal } from '../../../src/testing/cluster/kms.ts';
import type { FakeFlavor } from '../../../src/testing/index.ts';
import { unsealedCluster } from '../../support/fake-cluster.ts';
import { responseOf } from '../../support/response-of.ts';
import type { Shape, Testbed } from './testbed.ts';

/** The fake has no addresses or setup that can be wrong, so its transport responds as the servers do in those states. */
export function fakeTestbed(flavor: FakeFlavor, shape: Shape): Testbed {
  const { kmsKey, disableStandbyReads, hasWrongAddress } = shape;
  const sealOf = (key: string | undefined): FakeSeal =>
    key === undefined ? { type: 'shamir' } : { type: 'transit', key };
  const { fake, shares, connect } = unsealedCluster(
    {
      flavor,
      seed: 1,
      seal: sealOf(kmsKey),
      unsafeAllowApiAudit: true,
      ...(disableStandbyReads && { disableStandbyReads }),
    },
    { shares: 3, threshold: 2 },
  );
  fake.add();
  const addressOf = (id: string): string => fake.node(id).url;
  const replacements = new Map<string, string>();
  if (hasWrongAddress) replacements.set(`"${fake.node('node1').clusterAddress}"`, '"127.0.0.1:1"');
  let withoutSetup: string | undefined;
  let isAuditBlocked = false;

  const transport: Transport = async request => {
    const { signal } = request;
    const leader = fake.leader();
    if (hasWrongAddress && leader && leader.id !== 'node1') fake.lag('node1', Number.POSITIVE_INFINITY);
    if (request.origin === withoutSetup && leader && request.path === '/v1/sys/internal/ui/mounts') {
      const location = leader.url + request.path;
      return {
        ...responseOf(307, ''),
        header: name => (name.toLowerCase() === 'location' ? location : undefined),
      };
    }
    if (isAuditBlocked && !/^\/v1\/sys\/(health|seal-status|leader)\b/.test(request.path))
      return await new Promise((_, reject) => signal && onAbort(signal, () => reject(signal.reason)));
    const response = await fake.transport(request);
    if (replacements.size === 0 || !/ha-status|raft\/configuration|autopilot\/state/.test(request.path))
      return response;
    let text = await response.text();
    for (const [before, after] of replacements) text = text.replaceAll(before, after);
    return { ...responseOf(response.status, text), header: name => response.header(name) };
  };
  const vault = connect();
  return {
    shares,
    addressOf,
    connect(ids, clock) {
      const [address = '', ...nodes] = ids.map(addressOf);
      return connect({ address, nodes, transport, ...(clock && { clock }) });
    },
    backgroundClock: fake.clock.forClient,
    async passTime(ms) {
      fake.clock.advance(ms);
      for (let turn = 0; turn < 5; turn++) await new Promise(setImmediate);
    },
    stop: async id => fake.kill(id),
    restart: async (id, seals) =>
      fake.restart(id, seals && { seal: sealOf(seals.kmsKey), previousSeal: sealOf(seals.previousKmsKey) }),
    endKeyUpgrade: async () => fake.clock.advance('3m'),
    async giveUpOthers() {
      for (const id of ['node2', 'node3']) {
        await vault.raft.removePeer(id);
        fake.kill(id);
      }
    },
    async breakSetup(id) {
      withoutSetup = addressOf(id);
    },
    useHostName(id) {
      const { clusterAddress } = fake.node(id);
      replacements.set(
        `https://${clusterAddress}`,
        `https://${clusterAddress.replace('127.0.0.1', 'localhost')}`,
      );
    },
    stall: async id => fake.lag(id, Number.POSITIVE_INFINITY),
    loseKms: () => void fake.faults.kms(),
    async breakAudit(how, hasSpare) {
      for (const path of hasSpare ? ['file', 'spare'] : ['file'])
        await vault.write(`sys/audit/${path}`, { type: 'file', options: { file_path: `/logs/${path}` } });
      if (how === 'fails') fake.faults.auditFailure('file');
      else isAuditBlocked = true;
    },
    wipe: async id => fake.wipe(id),
    close: async () => {},
  };
}
