import { goQuote } from '../wire/go-quote.ts';

const rules: readonly (readonly [isBroken: (key: string, value: string) => boolean, reason: string])[] = [
  [key => key === '', 'key cannot be blank'],
  [key => !/^[\w=/+-]+$/.test(key), 'key contains invalid characters'],
  [key => key.length > 128, 'key is too long (limit: 128 characters)'],
  [key => key.startsWith('vault-'), 'key prefix "vault-" is reserved for internal use'],
  [(_key, value) => Buffer.byteLength(value) > 512, 'value is too long (limit: 512 characters)'],
];

/** Returns why servers reject the metadata of an entity, a group or a new alias. */
export function metadataProblem(metadata: Readonly<Record<string, string>>): string | undefined {
  const pairs = Object.entries(metadata);
  if (pairs.length > 64) return 'metadata cannot contain more than 64 key/value pairs';
  for (const [key, value] of pairs) {
    const reason = rules.find(([isBroken]) => isBroken(key, value))?.[1];
    if (reason !== undefined)
      return `failed to load metadata pair (${goQuote(key)}, ${goQuote(value)}): ${reason}`;
  }
  return undefined;
}
