/** A cluster with auto-unseal keeps serving while it cannot use its KMS, but none of its nodes could unseal again. */
import type { VaultClient } from '../client.ts';
import { isVaultError, VaultError } from '../core/errors.ts';
import { ResponseError } from '../http/errors/error-from-response.ts';
import { addedCheck } from '../http/request/added-check.ts';
import { discardChallenge } from './discard-challenge.ts';
import { isOwnFailure } from './node-failure.ts';
import { optionalRequest } from './query-nodes.ts';
import { queryCheck } from './run-check.ts';

export const kmsAdvice: string =
  "Check the leader's log and the seal's key and credentials, and restart no node until then, because it may not unseal";

/** Returns whether a node with auto-unseal has failed to use its seal, which says nothing about the shares. */
export function cannotUseSeal(error: unknown): boolean {
  return (
    isVaultError(error) &&
    /failed to (?:decrypt encrypted stored keys|encrypt keys for storage)/.test(error.message)
  );
}

/** Throws if the server could not judge the shares of a ceremony, because of its seal. */
export function expectUsableSeal(error: VaultError, where: string): void {
  if (!cannotUseSeal(error)) return;
  const message = `${where}: ${describeSealFailure(error)}. That says nothing about the shares. ${kmsAdvice}`;
  throw new VaultError('SERVER_ERROR', message, { cause: error });
}

export function describeSealFailure({ message }: VaultError): string {
  return `the cluster cannot use the KMS key of its seal (${message})`;
}

/** `unknown` means that the server gave no verdict, as when the request times out. */
export type SealHealth =
  | { readonly is: 'usable'; readonly error?: undefined }
  | { readonly is: 'unusable' | 'blocked' | 'unknown'; readonly error: VaultError };

/** Lets the leader encrypt a join challenge with its seal. That needs no permission, and costs one request to the KMS. */
export async function probeSeal(leader: VaultClient, signal: AbortSignal | undefined): Promise<SealHealth> {
  // Vault returns the same challenge for an ID that it knows, without the KMS.
  const server_id = `seal-check-${crypto.getRandomValues(new Uint8Array(8)).toHex()}`;
  const request = {
    route: 'POST /sys/storage/raft/bootstrap/challenge',
    body: { server_id },
    needs: ['data.challenge'],
  };
  const { error, isBlocked } = await queryCheck(
    leader.withNamespace(''),
    (node, call) => node.send({ ...addedCheck(call), ...request }),
    signal,
  );
  if (quotesKms(error)) return { is: 'unusable', error };
  if (error !== undefined)
    return { is: isBlocked ? 'blocked' : isOwnFailure(error) ? 'unusable' : 'unknown', error };
  await optionalRequest(
    leader,
    (node, call) => discardChallenge(node, server_id, call.signal).then(Boolean),
    signal,
  );
  return { is: 'usable' };
}

/** The KMS of a transit seal is a server too. Its own error, such as that of a missing mount, decides the error's code. */
function quotesKms(error: unknown): error is ResponseError {
  return (
    error instanceof ResponseError &&
    error.status === 500 &&
    error.errors.some(text => /Error making API request|error seal wrapping value/.test(text))
  );
}
