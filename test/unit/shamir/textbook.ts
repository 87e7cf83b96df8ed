// Shamir's scheme as a textbook writes it: one byte at a time, no tables, no words, no tricks. Slow and obvious.

export function times(a: number, b: number): number {
  let product = 0;
  for (let bit = 7; bit >= 0; bit--) {
    const carry = product & 0x80;
    product = (product << 1) & 0xff;
    if (carry !== 0) product ^= 0x1b;
    if (((b >> bit) & 1) === 1) product ^= a;
  }
  return product;
}

function over(a: number, b: number): number {
  for (let candidate = 0; candidate < 256; candidate++) if (times(candidate, b) === a) return candidate;
  throw new Error('division by zero');
}

const inverses = Array.from({ length: 256 }, (_, a) => (a === 0 ? 0 : over(1, a)));

/** The value at `target` of the one polynomial of degree below `points.length` through the points. */
function interpolate(points: readonly (readonly [x: number, y: number])[], target: number): number {
  let value = 0;
  for (const [x, y] of points) {
    let term = y;
    for (const [other] of points) {
      if (other !== x) term = times(term, times(target ^ other, inverses[x ^ other]!));
    }
    value ^= term;
  }
  return value;
}

/** The value at `x` of the polynomial with these coefficients, lowest first. */
function evaluate(coefficients: readonly number[], x: number): number {
  return coefficients.reduceRight((value, coefficient) => times(value, x) ^ coefficient, 0);
}

/** One share made from polynomials, one for each byte of the secret. */
export function shareAt(polynomials: readonly (readonly number[])[], x: number): Uint8Array {
  return Uint8Array.from([...polynomials.map(coefficients => evaluate(coefficients, x)), x]);
}

/** The bytes that the shares say belong at `target`; at 0 that is the secret. */
export function valueAt(shares: readonly Uint8Array[], target: number): Uint8Array {
  const length = shares[0]!.length - 1;
  return Uint8Array.from({ length }, (_, at) =>
    interpolate(
      shares.map(share => [share[length]!, share[at]!] as const),
      target,
    ),
  );
}

/** Whether every share lies on the polynomials through the first `threshold` ones. */
export function agree(shares: readonly Uint8Array[], threshold: number): boolean {
  const basis = shares.slice(0, threshold);
  return shares.slice(threshold).every(share => {
    const expected = valueAt(basis, share.at(-1)!);
    return expected.every((byte, at) => byte === share[at]);
  });
}

/** Splits with the bytes of `random`: first those of threshold - 1 shares, then the choice of coordinates. */
export function splitSlowly(
  secret: Uint8Array,
  scheme: { readonly shares: number; readonly threshold: number },
  random: (bytes: Uint8Array) => void,
): Uint8Array[] {
  const free = scheme.threshold - 1;
  const drawn = new Uint8Array(free * secret.length + 2 * scheme.shares + 16);
  random(drawn);
  const choices = [...drawn.subarray(free * secret.length)];
  const left = Array.from({ length: 255 }, (_, at) => at + 1);
  for (let at = 0; at < scheme.shares; at++) {
    const bits = Math.ceil(Math.log2(255 - at));
    const picks = choices.map(byte => byte % 2 ** bits);
    const used = picks.findIndex(pick => pick < 255 - at);
    choices.splice(0, used + 1);
    const other = at + picks[used]!;
    [left[at], left[other]] = [left[other]!, left[at]!];
  }
  const shares = Array.from({ length: free }, (_, index) =>
    Uint8Array.from([...drawn.subarray(index * secret.length, (index + 1) * secret.length), left[index]!]),
  );
  const points = [Uint8Array.from([...secret, 0]), ...shares];
  for (let index = free; index < scheme.shares; index++) {
    shares.push(Uint8Array.from([...valueAt(points, left[index]!), left[index]!]));
  }
  return shares;
}

/** Returns the secret, or the code of the expected error. */
export function combineSlowly(shares: readonly Uint8Array[], threshold?: number): Uint8Array | string {
  const needed = threshold ?? Math.max(2, shares.length);
  const xs = shares.map(share => share.at(-1));
  const sound =
    shares.length >= needed &&
    shares.every(share => share.length >= 2 && share.length === shares[0]!.length) &&
    !xs.includes(0) &&
    new Set(xs).size === xs.length;
  if (!sound) return 'SHARES_INVALID';
  return agree(shares, needed) ? valueAt(shares.slice(0, needed), 0) : 'SHARES_INCONSISTENT';
}
