import type { ClusterNode } from '../../cluster/cluster-node.ts';
import { optionalRequest } from '../../cluster/optional-request.ts';
import { NotConvergedError } from '../../seal/errors.ts';
import type { RejectedSets } from '../../seal/shares/rejected-sets.ts';
import { currentChallenge, decryptsChallenge } from '../members/join-challenge.ts';
import type { BootstrapRun } from './bootstrap-run.ts';
import { findLogin } from './find-login.ts';
import type { KnownKeys } from './known-keys.ts';

/**
 * Keeps wrong shares from a node that has begun to join through `retry_join`, because they would hang it. Its
 * seal status is the same as that of a member, which needs the previous shares if it has missed a rekey.
 */
export function guardPendingJoin(
  run: BootstrapRun,
  node: ClusterNode,
  keys: KnownKeys,
): Pick<RejectedSets, 'unlessKnown'> | undefined {
  const member = run.nodes.find((_, index) => run.statuses[index]?.sealed === false);
  if (member === undefined || !run.hasRaft) return undefined;
  let fetched: Promise<Uint8Array | undefined> | undefined;
  let isJoining: boolean | undefined;
  return {
    async unlessKnown(shares, submit) {
      fetched ??= currentChallenge(member.vault, node.id, run.call.signal);
      const challenge = await fetched;
      if ((challenge && (await decryptsChallenge(shares, challenge))) !== false) return await submit();
      isJoining ??= await isUnlisted(run, node, member, keys);
      return isJoining ? 'refused' : await submit();
    },
  };
}

/** Returns false if that is unknown, because a run that cannot log in still unseals the members. */
async function isUnlisted(
  run: BootstrapRun,
  node: ClusterNode,
  member: ClusterNode,
  keys: KnownKeys,
): Promise<boolean> {
  const login = await findLogin(run, member, keys).catch((error: unknown) => {
    if (!(error instanceof NotConvergedError)) throw error;
  });
  if (login === undefined) return false;
  const configuration = await optionalRequest(
    login.vault,
    (vault, call) => vault.raft.configuration(call),
    run.call.signal,
  );
  return configuration !== undefined && run.memberOf(node, configuration) === undefined;
}
