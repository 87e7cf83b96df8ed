import { addressBits } from '../server/cidr.ts';
import { goQuote } from '../wire/go-quote.ts';
import { UnsupportedByFake } from '../wire/unsupported.ts';

/** An invalid address or block. The message is the server's. */
export class AddressError extends Error {
  override readonly name = 'AddressError';
}

/** Addresses and blocks as the server returns them. A block with one address becomes the address. */
export function parseAddresses(texts: readonly string[]): readonly string[] {
  return texts.map(text => {
    const [address = '', length, more] = text.split('/');
    const found = addressBits(address);
    const size = length === undefined ? found?.size : Number(length);
    const fits = size !== undefined && Number.isInteger(size) && size >= 0 && size <= (found?.size ?? -1);
    if (found === undefined || more !== undefined || length === '' || !fits) {
      // With a slash, the server treats the text as a socket path, and adds quotes at every read.
      if (text.includes('/'))
        throw new UnsupportedByFake('an address that is a path or an invalid CIDR block');
      throw new AddressError(
        `error parsing address ${goQuote(text)}: Unable to convert ${goQuote(text)} to an IPv4 or IPv6 address, or a UNIX Socket`,
      );
    }
    return size === found.size ? address : text;
  });
}

/** The first string that is not a CIDR block, for `secret_id_bound_cidrs`. */
export function firstWrongCidr(texts: readonly string[]): string | undefined {
  return texts.find(text => {
    const [address = '', length = '', more] = text.split('/');
    const found = addressBits(address);
    return found === undefined || more !== undefined || !/^\d+$/.test(length) || Number(length) > found.size;
  });
}

/** Whether every block is inside one of the others. */
export function areSubset(blocks: readonly string[], others: readonly string[]): boolean {
  return blocks.every(block => others.some(other => contains(other, block)));
}

function contains(outer: string, inner: string): boolean {
  const [outerAddress = '', outerLength] = outer.split('/');
  const [innerAddress = '', innerLength] = inner.split('/');
  const a = addressBits(outerAddress);
  const b = addressBits(innerAddress);
  if (a === undefined || b === undefined || a.size !== b.size) return false;
  const length = Number(outerLength ?? a.size);
  if (Number(innerLength ?? b.size) < length) return false;
  const free = BigInt(a.size - length);
  return a.bits >> free === b.bits >> free;
}
