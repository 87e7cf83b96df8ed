import { errorResponse } from '../wire/server-error.ts';
import { kmsKeyOfData } from './seal-migration.ts';
import type { FakeNode } from './world.ts';

/** Stands for the KMS's own error, which the servers quote. */
export const kmsError = 'the KMS is unavailable';

/** Sends a request to the KMS of a node's data, if it has one, and returns whether that fails. */
export function kmsFails(node: FakeNode): boolean {
  return kmsKeyOfData(node) !== undefined && node.world.faults.kmsFails();
}

/** Throws if the node cannot decrypt the stored recovery key, with which it compares recovery shares. */
export function expectRecoveryKey(node: FakeNode, context: string, status: number = 400): void {
  if (!kmsFails(node)) return;
  const seal = node.facts.openbao
    ? ''
    : `error decrypting seal wrapped value\nerror decrypting using seal ${node.state.configured.seal.type}: `;
  throw errorResponse(`${context}: failed to decrypt encrypted stored keys: ${seal}${kmsError}`, status);
}
