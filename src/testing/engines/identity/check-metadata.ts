import { goQuote } from '../../wire/go-quote.ts';
import { errorResponse, multiError, multiErrorResponse } from '../../wire/server-error.ts';
import { customMetadataProblems } from '../custom-metadata.ts';

type Metadata = Readonly<Record<string, string>>;

const rules: readonly (readonly [isBroken: (key: string, value: string) => boolean, reason: string])[] = [
  [key => key === '', 'key cannot be blank'],
  [key => !/^[\w=/+-]+$/.test(key), 'key contains invalid characters'],
  [key => key.length > 128, 'key is too long (limit: 128 characters)'],
  [key => key.startsWith('vault-'), 'key prefix "vault-" is reserved for internal use'],
  [(_key, value) => Buffer.byteLength(value) > 512, 'value is too long (limit: 512 characters)'],
];

export function checkMetadata(owner: 'entity' | 'group', metadata: Metadata = {}): void {
  const start = `invalid ${owner} metadata`;
  const pairs = Object.entries(metadata);
  if (pairs.length > 64)
    throw multiErrorResponse(`${start}: metadata cannot contain more than 64 key/value pairs`);
  for (const [key, value] of pairs) {
    const reason = rules.find(([isBroken]) => isBroken(key, value))?.[1];
    if (reason !== undefined)
      throw multiErrorResponse(
        `${start}: failed to load metadata pair (${goQuote(key)}, ${goQuote(value)}): ${reason}`,
      );
  }
}

export function checkAliasMetadata(metadata: Metadata = {}): void {
  const problems = customMetadataProblems(metadata);
  if (problems.length > 0) throw errorResponse(multiError(...problems), 500);
}
