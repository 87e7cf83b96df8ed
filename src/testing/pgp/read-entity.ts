import { UnsupportedByFake } from '../wire/unsupported.ts';
import { Packets } from './packets.ts';
import { invalidData, PgpProblem } from './pgp-problem.ts';
import { canSign, type PublicKey } from './public-key.ts';
import { isIssuedBy, type Signature } from './signature.ts';
import { revocationProblem, subkeyProblem, userIdProblem } from './verify-signature.ts';

/** A key with its user ids and subkeys. Its own signatures were verified. */
export interface Entity {
  readonly key: PublicKey;
  readonly identities: readonly Identity[];
  readonly subkeys: readonly Subkey[];
  readonly revocations: readonly Signature[];
}

export interface Identity {
  readonly selfSignature: Signature;
  readonly revocations: readonly Signature[];
}

interface Subkey {
  readonly key: PublicKey;
  readonly binding: Signature;
  readonly revocations: readonly Signature[];
}

/** Parses the first key of a file. Throws the library's `PgpProblem`. */
export function readEntity(bytes: Uint8Array): Entity {
  const packets = new Packets(bytes);
  const first = packets.next();
  if (first === undefined) throw new PgpProblem('EOF');
  if (first.kind !== 'key' && first.kind !== 'subkey') {
    throw invalidData('first packet was not a public/private key');
  }
  const { key } = first;
  if (!canSign(key)) throw invalidData('primary key cannot be used for signatures');
  const identities = new Map<string, Identity>();
  const subkeys: Subkey[] = [];
  const revocations: Signature[] = [];
  for (let packet = packets.next(); packet !== undefined && packet.kind !== 'key'; packet = packets.next()) {
    if (packet.kind === 'user-id') {
      const identity = readIdentity(packets, key, packet.id);
      if (identity) identities.set(Buffer.from(packet.id).toString('latin1'), identity);
    } else if (packet.kind === 'subkey') subkeys.push(readSubkey(packets, key, packet.key));
    else if (packet.kind === 'signature' && packet.signature.type === 0x20)
      revocations.push(packet.signature);
  }
  if (identities.size === 0) throw invalidData('v4 entity without any identities');
  if (revocations.some(revocation => revocationProblem(key, revocation) !== undefined)) {
    throw invalidData('revocation signature signed by alternate key');
  }
  return { key, identities: [...identities.values()], subkeys, revocations };
}

/** `undefined` if the key itself signed none of them. */
function readIdentity(packets: Packets, key: PublicKey, id: Uint8Array): Identity | undefined {
  let selfSignature: Signature | undefined;
  const revocations: Signature[] = [];
  for (const signature of signaturesOf(packets)) {
    const { type } = signature;
    if (!(type >= 0x10 && type <= 0x13) && type !== 0x30)
      throw invalidData('user ID signature with wrong type');
    if (!isIssuedBy(signature, key)) continue;
    const problem = userIdProblem(key, id, signature);
    if (problem) throw invalidData(`user ID self-signature invalid: ${problem.text}`);
    if (type === 0x30) revocations.push(signature);
    else selfSignature = newerOf(selfSignature, signature);
  }
  if (selfSignature !== undefined) return { selfSignature, revocations };
  if (revocations.length > 0) throw new UnsupportedByFake('a PGP key with a user id that is only revoked');
  return undefined;
}

function readSubkey(packets: Packets, key: PublicKey, subkey: PublicKey): Subkey {
  let binding: Signature | undefined;
  const revocations: Signature[] = [];
  try {
    for (const signature of signaturesOf(packets)) {
      const { type } = signature;
      if (type !== 0x18 && type !== 0x28) throw new WrongType();
      const problem = subkeyProblem(key, subkey, signature);
      if (problem) throw problem;
      if (type === 0x28) revocations.push(signature);
      else binding = newerOf(binding, signature);
    }
  } catch (error) {
    if (error instanceof WrongType) throw invalidData('subkey signature with wrong type');
    if (error instanceof PgpProblem) throw invalidData(`subkey signature invalid: ${error.text}`);
    throw error;
  }
  if (binding === undefined) throw invalidData('subkey packet not followed by signature');
  return { key: subkey, binding, revocations };
}

class WrongType {}

function* signaturesOf(packets: Packets): Generator<Signature> {
  for (let packet = packets.next(); packet !== undefined; packet = packets.next()) {
    if (packet.kind !== 'signature') {
      packets.unread(packet);
      return;
    }
    yield packet.signature;
  }
}

function newerOf(known: Signature | undefined, other: Signature): Signature {
  return known === undefined || other.createdSeconds > known.createdSeconds ? other : known;
}
