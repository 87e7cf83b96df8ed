import { isObject, tokenText, valuesOf } from '../../../hcl/decode-hcl.ts';
import { HclError, type HclItem } from '../../../hcl/hcl-tree.ts';
import { parseHcl } from '../../../hcl/parse-hcl.ts';
import type { SealConfig } from '../../storage/barrier.ts';
import { errorResponse, multiErrorResponse } from '../../wire/server-error.ts';
import { UnsupportedByFake } from '../../wire/unsupported.ts';
import { checkShareConfig } from '../keys/check-share-config.ts';

/** Parses the seal of a namespace from a configuration with one `seal "shamir" { … }`. Throws an `ErrorResponse`. */
export function readNamespaceSeal(text: string, pgpKeys: readonly string[]): SealConfig {
  const block = theOnlySeal(parse(text), /^\s*\{/.test(text));
  const shares = numberOf(block, 'shares');
  const threshold = numberOf(block, 'threshold');
  const problem = checkShareConfig({ shares, threshold, pgpKeys });
  if (problem !== undefined) throw errorResponse(`invalid seal config: ${problem}`);
  return { shares, threshold };
}

function parse(text: string): readonly HclItem[] {
  try {
    return parseHcl(text, false);
  } catch (error) {
    if (error instanceof HclError) throw multiErrorResponse(`unable to parse seal config: ${error.message}`);
    throw error;
  }
}

function theOnlySeal(items: readonly HclItem[], isJson: boolean): readonly HclItem[] {
  const seals = items.filter(({ keys }) => keys[0] !== undefined && tokenText(keys[0]) === 'seal');
  const [seal] = seals;
  if (seal === undefined || seals.length > 1) {
    throw multiErrorResponse('seal config must contain exactly one seal stanza');
  }
  const [, type] = seal.keys;
  if (seal.keys.length > 2 || !isObject(seal.value) || (type === undefined && isJson)) {
    throw new UnsupportedByFake('a namespace whose seal stanza has another form than seal "shamir" { … }');
  }
  if (type === undefined || tokenText(type).toLowerCase() !== 'shamir') {
    throw multiErrorResponse('namespaces currently only support shamir seals');
  }
  return seal.value.items;
}

/** Booleans count as 1 and 0. The server's error names `shares` even for the threshold. */
function numberOf(block: readonly HclItem[], name: 'shares' | 'threshold'): number {
  const value = valuesOf(block, name).at(-1);
  if (value === undefined) return 0;
  if (value.kind !== 'literal') throw new UnsupportedByFake(`a namespace seal whose ${name} is not a number`);
  const text = tokenText(value.token);
  if (value.token.type === 'BOOL') return text === 'true' ? 1 : 0;
  if (!/^-?\d+$/.test(text)) throw multiErrorResponse('value of shares parameter must be integer');
  return Number(text);
}
