import type { VaultClient } from '../../client.ts';
import { describeMissedRotation, hasMissedRotation } from '../../cluster/missed-rotation.ts';
import { isOwnFailure } from '../../cluster/node-failure.ts';
import { describeUnfinishedSetup, hasFailedSetup } from '../../cluster/standby-setup.ts';
import { describeUnfit } from '../../cluster/unfit-standbys.ts';
import { VaultError } from '../../core/errors.ts';
import { productOf } from '../../core/product.ts';
import { isTlsFailure } from '../../http/transport.ts';
import { type NodeSeal, sealFromError } from '../../seal/node-seal.ts';
import { type Health, readHealth } from '../../sys/health.ts';
import type { SealStatus } from '../../sys/routes.ts';
import { nodeCertificate } from './node-certificate.ts';
import { notAsked, type Seen, type Unseen } from './seen.ts';
import type { SurveyReader } from './survey-reader.ts';
import type { SurveyedNode } from './types/survey.ts';

export const statusOnly: { readonly unseen: Unseen } = notAsked(
  'a survey with depth "status" reads no settings',
);

/**
 * Reads a node's unauthenticated status endpoints. No token is sent, so a session that cannot log in does not
 * delay the result.
 */
export async function surveyNode(client: VaultClient, reader: SurveyReader): Promise<SurveyedNode> {
  const node = client.withToken(undefined);
  const address = node.nodes[0] as string;
  const isSecure = address.startsWith('https:');
  let peerCertificate: unknown;
  let untrusted = false;
  const onCertificate = (certificate: unknown): void => {
    peerCertificate = certificate;
  };
  const [health, seal] = await Promise.all([
    reader.attempt(node, 'sys/health', async call => {
      const sentMs = node.clock.nowMs();
      const said = await readHealth(node, call);
      return { said, skew: minimumSkew(said.server_time_utc, sentMs, node.clock.nowMs()) };
    }),
    reader.attempt(node, 'sys/seal-status', async call => {
      try {
        const { body } = await node.send({
          route: 'GET /sys/seal-status',
          needs: ['sealed'],
          ...call,
          ...(isSecure && { onCertificate }),
        });
        const { nonce: _, ...status } = body as SealStatus;
        return status;
      } catch (error) {
        untrusted = isTlsFailure((error as Error).cause);
        throw error;
      }
    }),
  ]);
  const certificate = !isSecure
    ? { value: null }
    : seal.unseen === undefined
      ? nodeCertificate(peerCertificate)
      : seal;
  if (health.unseen !== undefined) {
    const { code, reason: problem } = health.unseen;
    const state = (code === 'NETWORK' || code === 'TIMEOUT') && !untrusted ? 'unreachable' : 'unclear';
    return { address, state, problem, untrusted, seal, certificate, settings: health };
  }
  const { said, skew } = health.value;
  const state = stateOf(said);
  return {
    address,
    state,
    problem: state === 'unclear' ? `sys/health: unexpected status ${said.status}` : undefined,
    untrusted,
    product: productOf(said),
    version: said.version || undefined,
    clusterId: said.cluster_id || undefined,
    clockSkewSeconds: skew,
    // These fields are set later.
    id: undefined,
    follows: undefined,
    appliedIndex: undefined,
    lagEntries: undefined,
    cutOff: said.state === 'standby-without-active',
    seal,
    certificate,
    settings: isUnsealed({ state }) ? statusOnly : notAsked(`the node is ${state}`),
  };
}

/** A standby needs a moment for its setup after an unseal or an election. */
const setupMs = 2000;

/**
 * Reads the leader's address and the applied raft index from an unsealed node, and why it cannot lead.
 *
 * @param rotatedTerm - Is given if the node is a standby that would have finished its setup if it were healthy.
 */
export async function surveyPosition(
  client: VaultClient,
  reader: SurveyReader,
  rotatedTerm: ((signal: AbortSignal) => Promise<number | undefined>) | undefined,
): Promise<Pick<SurveyedNode, 'follows' | 'appliedIndex' | 'problem'>> {
  const node = client.withToken(undefined);
  const address = node.nodes[0] as string;
  let problem: string | undefined;
  const { value } = await reader.attempt(node, 'sys/leader', call =>
    node.request('GET /sys/leader', call).catch((error: unknown) => {
      if (isOwnFailure(error)) problem = describeUnfit(address, error);
      throw error;
    }),
  );
  if (value !== undefined && rotatedTerm !== undefined) {
    const found = await reader.optional().attempt(node, 'sys/internal/ui/mounts', async ({ signal }) => {
      const waits = { vault: client, call: { where: 'surveyCluster', signal, timeoutMs: setupMs } };
      if (await hasFailedSetup(waits, address)) return describeUnfinishedSetup(address);
      const hasMissed = await hasMissedRotation(waits, address, await rotatedTerm(signal));
      return hasMissed ? describeMissedRotation(address) : undefined;
    });
    problem = found.value;
  }
  const index = value?.raft_applied_index;
  return {
    follows: value?.leader_address || undefined,
    appliedIndex: index === undefined ? undefined : Number(index),
    problem,
  };
}

/** Returns whether a node is unsealed, but has shown that it cannot take over from the leader. */
export function cannotLead({ state, problem }: SurveyedNode): boolean {
  return state === 'standby' && problem !== undefined;
}

/**
 * Returns a node's seal. In a migration, a node can respond with an error that names its seal, in place of its status.
 * So does every node after the restore of another seal's snapshot, but then none is known to be unsealed.
 */
export function sealOf({ seal }: SurveyedNode, nodes: readonly SurveyedNode[]): Seen<NodeSeal> {
  if (seal.unseen?.code !== 'SERVER_ERROR' || !nodes.some(node => isUnsealed(node) && node.seal.value))
    return seal;
  const value = sealFromError(new VaultError(seal.unseen.code, seal.unseen.reason));
  return value === undefined ? seal : { value };
}

export function isUnsealed({ state }: Pick<SurveyedNode, 'state'>): boolean {
  return state === 'active' || state === 'standby';
}

function stateOf({ state }: Health): SurveyedNode['state'] {
  if (state === 'active' || state === 'sealed' || state === 'uninitialized' || state === 'removed')
    return state;
  return state === 'unknown' ? 'unclear' : 'standby';
}

/**
 * Returns the smallest clock skew that explains the response. The server read its clock at some point between
 * request and response, and truncated the time to whole seconds.
 */
function minimumSkew(serverSeconds: number, sentMs: number, receivedMs: number): number | undefined {
  if (!Number.isFinite(serverSeconds)) return undefined;
  const ahead = serverSeconds - Math.floor(receivedMs / 1000);
  return ahead > 0 ? ahead : Math.min(0, serverSeconds - Math.floor(sentMs / 1000));
}
