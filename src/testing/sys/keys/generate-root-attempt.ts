import { type GenerateRootAttempt, sameBytes } from '../../cluster/key-ceremony.ts';
import { expectRecoveryKey } from '../../cluster/kms-outage.ts';
import { kmsKeyOfData } from '../../cluster/seal-migration.ts';
import type { FakeNode } from '../../cluster/world.ts';
import { pgp } from '../../pgp/pgp.ts';
import { openByShares, wrongRecoveryKey } from '../../storage/recover-root-key.ts';
import { DroppedConnection } from '../../wire/dropped-connection.ts';
import { errorResponse } from '../../wire/server-error.ts';
import { keyLengthProblem, readKeyPart } from './key-share.ts';
import { encryptTexts, readPgpKeys } from './pgp-shares.ts';

export function otpLength({ world }: FakeNode): number {
  return world.facts.servicePrefix.length + 24;
}

/** Starts an attempt. The response has `otp` only if the server generated it. */
export function startGenerateRoot(node: FakeNode, otp: string, pgpKey: string): { readonly otp: string } {
  const { facts, state, world } = node;
  const { random } = world;
  if (otp !== '' && Buffer.byteLength(otp) !== otpLength(node)) {
    throw errorResponse(facts.openbao ? 'OTP string has incorrect length' : 'OTP string is wrong length');
  }
  const pgpKeys = otp === '' && pgpKey !== '' ? [pgpKey] : [];
  if (pgpKeys.length > 0) {
    const problem = pgp.get().pgpKeysProblem(pgpKeys);
    if (problem !== undefined) throw errorResponse(`error parsing PGP key: ${problem}`);
  }
  if (state.generateRoot !== undefined) {
    throw errorResponse(`root generation already in progress${facts.openbao ? ' for this namespace' : ''}`);
  }
  const generatedOtp = otp === '' && pgpKeys.length === 0 ? random.base62(otpLength(node)) : '';
  state.generateRoot = {
    nonce: random.uuid(),
    otp: generatedOtp || otp,
    pgp: readPgpKeys(pgpKeys),
    parts: [],
  };
  return { otp: generatedOtp };
}

/**
 * The result of one more share: either more are needed, or it is the token, encoded with the OTP or encrypted to the
 * PGP key.
 */
export interface GenerateRootStep {
  readonly nonce: string;
  readonly progress: number;
  readonly encodedToken: string;
  readonly pgpFingerprint: string;
}

/** Accepts one share. Errors are thrown in Vault's form, with status 400. */
export function addGenerateRootPart(node: FakeNode, key: string, nonce: string): GenerateRootStep {
  const { state } = node;
  const part = readKeyPart(key);
  const tooShort = keyLengthProblem(part);
  if (tooShort !== undefined) throw errorResponse(`invalid key: ${tooShort}`);
  const attempt = state.generateRoot;
  if (attempt === undefined) throw errorResponse('no root generation in progress');
  if (nonce !== attempt.nonce) {
    throw errorResponse(
      `incorrect nonce supplied; nonce for this root generation operation is ${JSON.stringify(attempt.nonce)}`,
    );
  }
  if (attempt.parts.some(known => sameBytes(known, part))) {
    throw errorResponse('given key has already been provided during this generation operation');
  }
  const pgpFingerprint = pgpFingerprintOf(attempt);
  const parts = [...attempt.parts, part];
  const threshold = state.seal?.threshold ?? 0;
  if (parts.length < threshold) {
    state.generateRoot = { ...attempt, parts };
    return { nonce, progress: parts.length, encodedToken: '', pgpFingerprint };
  }
  state.generateRoot = { ...attempt, parts: [] };
  checkShares(node, parts, threshold);
  const encodedToken = issueRootToken(node, attempt);
  state.generateRoot = undefined;
  return { nonce, progress: parts.length, encodedToken, pgpFingerprint };
}

function checkShares(node: FakeNode, parts: readonly Uint8Array[], threshold: number): void {
  const { group, world } = node;
  if (group === undefined) throw errorResponse('Vault is sealed', 503);
  const start = 'root generation aborted: unable to authenticate: ';
  expectRecoveryKey(node, `${start}recovery key verification failed`, world.facts.openbao ? 500 : 400);
  const opened = openByShares(group.store, parts, threshold, kmsKeyOfData(node));
  if (!('problem' in opened)) return;
  const { problem } = opened;
  if (problem.kind === 'combine') throw errorResponse(`failed to compute root key: ${problem.text}`);
  if (problem.kind === 'wrong-recovery-key')
    throw errorResponse(`${start}recovery key verification failed: ${wrongRecoveryKey}`);
  if (problem.kind === 'key-size') {
    throw errorResponse(
      `${start}invalid key: failed to setup unseal key: crypto/aes: invalid key size ${problem.bytes}`,
    );
  }
  const seal = world.facts.openbao
    ? ''
    : 'error decrypting seal wrapped value\nerror decrypting using seal shamir: ';
  throw errorResponse(
    `${start}unable to retrieve stored keys: invalid key: failed to decrypt keys from storage: ${seal}cipher: message authentication failed`,
  );
}

export function pgpFingerprintOf(attempt: GenerateRootAttempt | undefined): string {
  return attempt?.pgp?.fingerprints[0] ?? '';
}

function issueRootToken(node: FakeNode, { otp, pgp: keys }: GenerateRootAttempt): string {
  const entry = node.core.tokens.issueRoot();
  if (entry === undefined) throw new Error('the token store is not mounted');
  if (keys !== undefined) {
    const encrypted = encryptTexts(node, [entry.id], keys);
    // The servers crash on an empty list of messages, so the token is lost.
    if ('problem' in encrypted) throw new DroppedConnection(encrypted.problem);
    return (encrypted.shares[0] as Uint8Array).toBase64();
  }
  return exclusiveOr(Buffer.from(entry.id), Buffer.from(otp)).toBase64().replace(/=+$/, '');
}

export function exclusiveOr(a: Uint8Array, b: Uint8Array): Uint8Array {
  return a.map((byte, index) => byte ^ (b[index] as number));
}
