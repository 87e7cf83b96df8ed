import { UnsupportedByFake } from '../wire/unsupported.ts';
import { ByteReader } from './byte-reader.ts';
import { IgnoredPacket, invalidData, PgpProblem } from './pgp-problem.ts';
import { type PublicKey, readPublicKey } from './public-key.ts';
import { readSignature, type Signature } from './signature.ts';

/** The types of packets in a key. */
export type Packet =
  | { readonly kind: 'key' | 'subkey'; readonly key: PublicKey }
  | { readonly kind: 'signature'; readonly signature: Signature }
  | { readonly kind: 'user-id'; readonly id: Uint8Array }
  | { readonly kind: 'other' };

/** The packets of a file in order, without those that the library ignores. */
export class Packets {
  readonly #bytes: Uint8Array;
  #at = 0;
  #unread: Packet | undefined;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
  }

  /** `undefined` at the end. */
  next(): Packet | undefined {
    const unread = this.#unread;
    this.#unread = undefined;
    if (unread !== undefined) return unread;
    while (this.#at < this.#bytes.length) {
      const packet = this.#read();
      if (packet !== undefined) return packet;
    }
    return undefined;
  }

  unread(packet: Packet): void {
    this.#unread = packet;
  }

  #read(): Packet | undefined {
    const head = new ByteReader(this.#bytes, this.#at);
    const first = head.number(1);
    if ((first & 0x80) === 0) throw invalidData('tag byte does not have MSB set');
    const isNew = (first & 0x40) !== 0;
    const tag = isNew ? first & 0x3f : (first >> 2) & 0x0f;
    const isPartial = isNew && (this.#bytes[head.at] ?? 0) >= 224 && this.#bytes[head.at] !== 255;
    if (isPartial || (!isNew && (first & 3) === 3)) {
      throw new UnsupportedByFake('a PGP key with packets of unknown length');
    }
    const length = isNew ? head.length() : head.number(1 << (first & 3));
    const end = head.at + length;
    const body = new ByteReader(this.#bytes, head.at, end);
    this.#at = Math.min(end, this.#bytes.length);
    try {
      const packet = readPacket(tag, body, end);
      // Bytes after the fields are parsed as the next packet.
      if (packet.kind !== 'other') this.#at = body.at;
      return packet;
    } catch (error) {
      if (error instanceof IgnoredPacket) return undefined;
      throw error;
    }
  }
}

function readPacket(tag: number, body: ByteReader, declaredEnd: number): Packet {
  switch (tag) {
    case 2:
      return { kind: 'signature', signature: readSignature(body) };
    case 6:
      return { kind: 'key', key: readPublicKey(body) };
    case 14:
      return { kind: 'subkey', key: readPublicKey(body) };
    case 13:
      return { kind: 'user-id', id: body.take(declaredEnd - body.at) };
    case 17:
      body.take(declaredEnd - body.at);
      return { kind: 'other' };
    case 12:
      throw new IgnoredPacket();
    case 5:
    case 7:
      throw new UnsupportedByFake('a secret PGP key in place of a public one');
  }
  if ([1, 3, 4, 8, 9, 10, 11, 18, 20, 21].includes(tag)) {
    throw new UnsupportedByFake(`a PGP key with a packet of type ${tag}`);
  }
  if (tag < 40) throw new PgpProblem(`openpgp: unknown critical packet type: ${tag}`);
  throw new IgnoredPacket();
}
