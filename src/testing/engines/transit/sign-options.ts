import { type HashAlgorithm, hashAlgorithm } from '../../endpoint/hash-algorithms.ts';
import type { Facts } from '../../wire/flavor.ts';
import { decodeBase64 } from '../../wire/go-base64.ts';
import { goQuote } from '../../wire/go-quote.ts';
import { errorResponse } from '../../wire/server-error.ts';
import { base64OrFail, KeyFailure } from './key-failure.ts';
import { keyType } from './key-types.ts';
import { type SignOptions, saltAuto, saltEqualsHash } from './sign-with-key.ts';
import type { TransitKey } from './transit-key.ts';

export interface SignInput {
  readonly hash_algorithm?: string;
  readonly algorithm?: string;
  readonly marshaling_algorithm?: string;
  readonly salt_length?: string;
  readonly prehashed?: boolean;
  readonly signature_algorithm?: string;
}

export type SignSettings = Omit<SignOptions, 'context'>;

/** The options to sign or verify with. `key` looks up the key, and rejects one that cannot sign. */
export function signSettings(
  input: SignInput,
  urlAlgorithm: string,
  facts: Facts,
  key: () => TransitKey,
): SignSettings & { readonly key: TransitKey } {
  // OpenBao 2.7 checks the key before the hash.
  const early = facts.flavor === 'openbao-2.7' ? undefined : signHash(input, urlAlgorithm, facts);
  const settings = { ...settingsOf(input), rejectsEmpty: facts.flavor === 'openbao-2.7' };
  const found = key();
  return { ...settings, hash: early ?? signHash(input, urlAlgorithm, facts), key: found };
}

export function signHash(input: SignInput, urlAlgorithm: string, facts: Facts): HashAlgorithm {
  const name = hashName(input, urlAlgorithm, facts);
  const hash = hashAlgorithm(name);
  if (hash === undefined) throw errorResponse(`invalid hash algorithm ${goQuote(name)}`);
  return hash;
}

function settingsOf(input: SignInput): Omit<SignSettings, 'hash' | 'rejectsEmpty'> {
  const { marshaling_algorithm: marshaling = 'asn1' } = input;
  if (marshaling !== 'asn1' && marshaling !== 'jws') {
    throw errorResponse(`invalid marshaling type ${goQuote(marshaling)}`);
  }
  return {
    marshaling,
    prehashed: input.prehashed ?? false,
    algorithm: input.signature_algorithm ?? '',
    saltLength: saltLengthOf(input.salt_length ?? 'auto'),
  };
}

/** The old name `algorithm` only counts if the new one has no default. */
function hashName(input: SignInput, urlAlgorithm: string, facts: Facts): string {
  const usual = 'sha2-256';
  const { hash_algorithm: hash, algorithm: old } = input;
  if (facts.flavor === 'openbao-2.7') return urlAlgorithm || hash || old || usual;
  return urlAlgorithm || (hash ?? usual) || (old ?? usual);
}

function saltLengthOf(text: string): number {
  const word = text.toLowerCase();
  if (word === 'auto') return saltAuto;
  if (word === 'hash') return saltEqualsHash;
  if (!/^[+-]?\d+$/.test(text))
    throw errorResponse(`salt length neither 'auto', 'hash', nor an int: ${text}`);
  if (Number(text) < saltEqualsHash) throw errorResponse(`salt length is invalid: ${Number(text)}`);
  return Number(text);
}

/** `none` is only for hashed input, with one signature type. */
export function checkNoHash(
  key: TransitKey,
  { hash, prehashed, algorithm }: SignSettings,
  facts: Facts,
): void {
  if (key.type === 'ed25519' && facts.flavor === 'openbao-2.7') return;
  if (hash.name === 'none' && (!prehashed || algorithm !== 'pkcs1v15')) {
    throw errorResponse('hash_algorithm=none requires both prehashed=true and signature_algorithm=pkcs1v15');
  }
}

/** Vault signs with ed25519 only input that is not hashed. */
export function checkPure(key: TransitKey, { hash, prehashed }: SignSettings, facts: Facts): void {
  if (facts.openbao || key.type !== 'ed25519') return;
  const failed = 'failed to parse batch item: only Pure Ed25519 signatures supported, ';
  if (prehashed) throw new KeyFailure(`${failed}prehashed must be false`);
  // The misspelling is the server's.
  if (hash.name === 'sha2-512') throw new KeyFailure(`${failed}hash_alogithm should not be set`);
}

export function checkSigns(key: TransitKey, what: 'signing' | 'verification'): void {
  if (!keyType(key.type).signing) throw errorResponse(`key type ${key.type} does not support ${what}`);
}

export function contextOf(text: string): Uint8Array {
  const context = decodeBase64(text);
  if (context instanceof Uint8Array) return context;
  throw new KeyFailure('failed to base64-decode context');
}

/** The input and context of an item to verify. Each product has its own error messages. */
export function verifyParts(
  item: { readonly input: string; readonly context: string },
  key: TransitKey,
  settings: SignSettings,
  facts: Facts,
): { readonly input: Uint8Array; readonly context: Uint8Array } {
  if (facts.openbao) {
    const input = base64OrFail(item.input, 'unable to decode input as base64: ');
    return { input, context: contextOf(item.context) };
  }
  const failed = 'failed to parse item: ';
  const input = base64OrFail(item.input, `${failed}failed to parse input: `);
  const context = base64OrFail(item.context, `${failed}failed to parse context: `);
  try {
    checkPure(key, settings, facts);
  } catch (error) {
    throw error instanceof KeyFailure ? new KeyFailure(failed + error.text) : error;
  }
  return { input, context };
}
