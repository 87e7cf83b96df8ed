/** One change to the source that a test must notice. */
export interface Mutant {
  readonly file: string;
  readonly what: string;
  readonly from: string;
  readonly to: string;
}

const mutant = (file: string, what: string, from: string, to: string): Mutant => ({ file, what, from, to });

/** Changes to the core of ./shamir: each is a mistake that somebody made, or could make. */
export const mutants: readonly Mutant[] = [
  mutant('gf256', 'another field constant', '= 0x11b', '= 0x11d'),
  mutant(
    'gf256',
    'multiplication forgets the top bit',
    'bit < 8; bit++) {\n    product',
    'bit < 7; bit++) {\n    product',
  ),
  mutant('gf256', 'inversion stops one step early', 'let bit = 1; bit < 8', 'let bit = 1; bit < 7'),

  mutant(
    'public-weights',
    'powers of 2, which do not reach every byte',
    'value ^= double(value)',
    'value = double(value)',
  ),
  mutant(
    'public-weights',
    'logarithms counted modulo 256',
    'denominators[i]!) % 255',
    'denominators[i]!) % 256',
  ),
  mutant(
    'public-weights',
    'a factor of the denominator left out',
    'let j = 0; j < i; j++',
    'let j = 1; j < i; j++',
  ),
  mutant('public-weights', 'a target that is a node gets no weight', 'Number(i === same)', '0'),
  mutant('public-weights', 'parity rows all alike', 'power += step;', ''),

  mutant(
    'combine-rows',
    'the top bit of bytes is lost',
    '(word >>> 7) & LANES, w7',
    '(word >>> 6) & LANES, w7',
  ),
  mutant('combine-rows', 'a doubling is left out', 'const w7 = double(w6);', 'const w7 = w6;'),
  mutant(
    'combine-rows',
    'every output uses the first weights',
    'filled, weights[j * count + i]',
    'filled, weights[i]',
  ),
  mutant('combine-rows', 'the last row is not part of the others', 'addProduct(last, ROW, filled, 1);', ''),
  mutant(
    'combine-rows',
    'the words are not overwritten',
    'clear(ROW, sum + sums * stride);',
    'clear(sum, sum + sums * stride);',
  ),
  mutant('combine-rows', 'the tables are not overwritten', 'clear(0, ROW);', ''),
  mutant('combine-rows', 'the tables are of another field', 'LANES, 0x1b', 'LANES, 0x1d'),
  mutant(
    'combine-rows',
    'the tables skip words that are 0',
    'let word = words[at]!;',
    'let word = words[at]!;\n    if (word === 0) continue;',
  ),
  mutant(
    'combine-rows',
    'the last words are not overwritten',
    'clear(ROW, sum + sums * stride);',
    'clear(ROW, sum);',
  ),
  mutant(
    'combine-rows',
    'the last bytes of a row are left behind',
    'for (; at < size; at++) bytes',
    'for (; at + 1 < size; at++) bytes',
  ),
  mutant('combine-rows', 'a piece too short for its bytes', '(size + 3) >>> 2', 'size >>> 2'),
  mutant(
    'combine-rows',
    'the second piece reads the first again',
    'row.subarray(from, from + size)',
    'row.subarray(0, size)',
  ),
  mutant(
    'combine-rows',
    'a shortcut for words that are 0',
    'const word = words[source + at]!;',
    'const word = words[source + at]!;\n    if (word === 0) continue;',
  ),

  mutant(
    'random-coordinates',
    'some coordinates are likelier',
    'while (pick >= range) pick = next() & mask;',
    'pick %= range;',
  ),
  mutant(
    'random-coordinates',
    'share k never gets x = k',
    'const other = at + pick;',
    'const other = at + (range > 1 ? 1 + (pick % (range - 1)) : 0);',
  ),
  mutant('random-coordinates', 'coordinates come twice', 'moved[other] = moved[at] ?? at + 1;', ''),
  mutant('random-coordinates', 'coordinates start at 0', '?? other + 1', '?? other'),

  mutant(
    'split',
    'the top coefficient is never 0 (threshold 2)',
    'draw(random, entropy);\n    const',
    'draw(random, entropy);\n    for (let i = 0; i < drawn; i++) if (entropy[i] === secret[i % length]) entropy[i] = entropy[i]! ^ 1;\n    const',
  ),
  mutant(
    'split',
    'random bytes are never 0',
    'target[at] = source[from + at]!;',
    'target[at] = source[from + at]! || 1;',
  ),
  mutant(
    'split',
    'all random shares are the same bytes',
    'copyBytes(entropy, index * length,',
    'copyBytes(entropy, 0,',
  ),
  mutant(
    'split',
    'the threshold is one lower',
    'if (known.length === threshold) targets',
    'if (known.length === threshold - 1) targets',
  ),
  mutant('split', 'coordinates are not random', 'byteSource(entropy, drawn, random)', '() => 0'),
  mutant(
    'split',
    'coordinates reuse the bytes of the shares',
    'byteSource(entropy, drawn, random)',
    'byteSource(entropy, 0, random)',
  ),
  mutant(
    'split',
    'a threshold over the shares is accepted',
    'if (threshold > shares)',
    'if (threshold > shares + 255)',
  ),
  mutant(
    'split',
    'a threshold of 1 with several shares is accepted',
    'if (threshold === 1 && shares > 1)',
    'if (threshold === 0)',
  ),
  mutant('split', 'an empty secret is accepted', 'if (secret.length === 0)', 'if (secret.length < 0)'),
  mutant(
    'split',
    '256 shares are accepted',
    'scheme?.shares, { min: 1, max: 255',
    'scheme?.shares, { min: 1, max: 256',
  ),
  mutant(
    'split',
    'the only share is the secret of the caller',
    'return [new Uint8Array(secret)];',
    'return [secret];',
  ),
  mutant('split', 'the random bytes are not overwritten', 'entropy.fill(0);', ''),
  mutant('split', 'shares are not overwritten on throw', 'for (const share of made) share.fill(0);', ''),
  mutant(
    'split',
    'an async source is accepted',
    'if ((result as Partial<Promise<void>> | undefined)?.then)',
    'if (result === null)',
  ),
  mutant(
    'split',
    'only the first 64 KiB are random',
    'at < bytes.length; at += QUOTA',
    'at < QUOTA; at += QUOTA',
  ),

  mutant(
    'combine',
    'too few shares are accepted',
    'checkShares(shares, threshold ?? 2)',
    'checkShares(shares, 2)',
  ),
  mutant('combine', 'surplus shares are not checked', 'requireConsistent(rows, xs, needed);', ''),
  mutant(
    'combine',
    'the threshold is not used',
    'const needed = threshold ?? rows.length;',
    'const needed = rows.length;',
  ),
  mutant(
    'combine',
    'one share too few is used',
    'interpolate(rows, xs, needed, 0, secret)',
    'interpolate(rows, xs, needed - 1, 0, secret)',
  ),
  mutant('check-arguments', 'an x coordinate of 0 is accepted', 'if (x === 0) {', 'if (x < 0) {'),
  mutant(
    'check-arguments',
    'an x coordinate that comes twice is accepted',
    'if (first >= 0) {',
    'if (first > 255) {',
  ),
  mutant(
    'check-arguments',
    'unequal lengths are accepted',
    'if (row.length !== length) {',
    'if (row.length > length) {',
  ),
  mutant(
    'check-arguments',
    'a share of one byte is accepted',
    'if (row.length < 2) {',
    'if (row.length < 1) {',
  ),

  mutant('parity', 'only the last byte of the check counts', 'any |= row[at]!', 'any = row[at]!'),
  mutant(
    'parity',
    'one parity row is missing',
    'const count = rows.length - threshold;',
    'const count = Math.max(1, rows.length - threshold - 1);',
  ),
  mutant(
    'parity',
    'checks of rejected shares are not overwritten',
    'for (const check of checks) check.fill(0);',
    '',
  ),
  mutant(
    'locate-errors',
    'one of several solutions is returned',
    'if (shorter + count + 1 - step <= length) return undefined;',
    '',
  ),
  mutant(
    'locate-errors',
    'taps are shifted one too far',
    'taps[at + shift] = taps[at + shift]!',
    'taps[at + shift] = taps[at + shift - 1]!',
  ),
  mutant(
    'locate-errors',
    'a recurrence without enough roots is accepted',
    'return found.length === recurrence.length ? found : undefined;',
    'return found;',
  ),
  mutant(
    'locate-errors',
    'the first predicted syndrome is not checked',
    'if (step <= length) return 0;',
    'if (step <= length + 1) return 0;',
  ),
  mutant(
    'locate-errors',
    'only the first column is checked',
    'const columns = syndromes[0]!.length;',
    'const columns = 1;',
  ),
  mutant('locate-errors', 'taps are not overwritten', 'for (const buffer of buffers) buffer.fill(0);', ''),

  mutant(
    'examine-shares',
    'more wrong shares than half count as proven',
    '2 * wrong.length <= surplus',
    '2 * wrong.length <= surplus + 1',
  ),
  mutant('examine-shares', 'nothing to compare with counts as proven', 'surplus > 0 && 2', '2'),
  mutant(
    'examine-shares',
    'exactly the threshold counts as agreement',
    "if (good.length === threshold) return undecided('no-surplus');",
    '',
  ),
  mutant('examine-shares', 'the bound is rounded up', 'Math.floor(surplus / 2)', 'Math.ceil(surplus / 2)'),
  mutant('examine-shares', 'rivals for one x coordinate are forgotten', '...rivals]', ']'),
  mutant(
    'examine-shares',
    'a copy counts as a second witness',
    'startsWith(rows[other]!, row)',
    'rows[other] === row',
  ),
  mutant('examine-shares', 'syndromes are not overwritten', 'for (const check of checks) check.fill(0);', ''),
  mutant(
    'explain-misfits',
    'a quarter of the bytes counts as few',
    'bytes.length * 8 <= length',
    'bytes.length * 4 <= length',
  ),
  mutant(
    'explain-misfits',
    'the other x coordinate is believed after 8 bytes',
    'if (differing(difference).length === 0) return true;',
    'return true;',
  ),
  mutant(
    'explain-misfits',
    'predicted bytes are not overwritten',
    'for (const probe of probes ?? []) probe.fill(0);',
    '',
  ),
  mutant('explain-misfits', 'the difference is not overwritten', 'difference.fill(0);', ''),
  mutant('reissue', 'surplus shares are not checked', 'requireConsistent(rows, xs, threshold);', ''),
  mutant('reissue', 'the secret can be requested as a share', 'scheme.x, { min: 1', 'scheme.x, { min: 0'),

  mutant(
    'share-text',
    'text that is hex and base64 is accepted',
    'const AMBIGUOUS = 44;',
    'const AMBIGUOUS = 1;',
  ),
  mutant('share-text', 'an odd digit is dropped', 'if (count % 2 === 1)', 'if (count < 0)'),
  mutant(
    'share-text',
    'loose bits of base64 are dropped',
    'if ((bits & ((1 << held) - 1)) !== 0)',
    'if (held < 0)',
  ),
  mutant(
    'share-text',
    'a typo in hex is read as base64',
    'strangers * 8 <= count',
    'strangers * 99 <= count',
  ),
  mutant('share-text', 'digits are not overwritten', 'codes.fill(0);', ''),
];
