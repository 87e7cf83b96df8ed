import { double } from './gf256.ts';

// Everything here is a function of x coordinates, which are public. That is the only reason why it may use
// lookup tables.
const [EXP, LOG] = /* @__PURE__ */ makeTables();
const denominators: Int32Array = /* @__PURE__ */ new Int32Array(256);

/** Powers of 3, which generates the field, and their logarithms. */
function makeTables(): readonly [Uint8Array, Uint8Array] {
  const exp = new Uint8Array(255);
  const log = new Uint8Array(256);
  for (let power = 0, value = 1; power < 255; power++) {
    exp[power] = value;
    log[value] = power;
    value ^= double(value);
  }
  return [exp, log];
}

/** Sets `denominators[i]` to the logarithm of the product of (x_i - x_j) over all j other than i. */
function computeDenominators(nodes: readonly number[]): void {
  const count = nodes.length;
  denominators[0] = 0;
  for (let i = 1; i < count; i++) {
    const x = nodes[i]!;
    let sum = 0;
    for (let j = 0; j < i; j++) {
      const log = LOG[x ^ nodes[j]!]!;
      sum += log;
      denominators[j] = denominators[j]! + log;
    }
    denominators[i] = sum;
  }
  for (let i = 0; i < count; i++) denominators[i] = denominators[i]! % 255;
}

/**
 * Returns the Lagrange weights in row-major order, with one row for each target and one weight for each node.
 * For every polynomial of degree below `nodes.length`, the value at a target is the weighted sum of the
 * values at the nodes. The nodes must be distinct.
 */
export function lagrangeWeights(nodes: readonly number[], targets: readonly number[]): number[] {
  const count = nodes.length;
  const weights = new Array<number>(targets.length * count); // It allocates faster than a typed array.
  computeDenominators(nodes);
  for (let row = 0; row < targets.length; row++) {
    const target = targets[row]!;
    const at = row * count;
    let total = 255;
    let same = -1;
    for (let i = 0; i < count; i++) {
      const difference = target ^ nodes[i]!;
      if (difference === 0) same = i;
      total += LOG[difference]!;
    }
    for (let i = 0; i < count; i++) {
      weights[at + i] =
        same < 0 ? EXP[(total - LOG[target ^ nodes[i]!]! - denominators[i]!) % 255]! : Number(i === same);
    }
  }
  return weights;
}

/**
 * Parity checks: `count` rows of one weight for each node. All weighted sums are zero exactly when the values
 * lie on a polynomial of degree below `nodes.length - count`; else they depend on the errors only.
 */
export function parityWeights(nodes: readonly number[], count: number): number[] {
  const weights = new Array<number>(count * nodes.length);
  computeDenominators(nodes);
  for (let i = 0; i < nodes.length; i++) {
    const step = LOG[nodes[i]!]!;
    let power = 255 - denominators[i]!;
    for (let row = 0; row < count; row++) {
      weights[row * nodes.length + i] = EXP[power % 255]!;
      power += step;
    }
  }
  return weights;
}
