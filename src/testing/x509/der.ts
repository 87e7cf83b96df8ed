/** One DER value: tag, length, content. */
export function der(tag: number, ...parts: readonly Uint8Array[]): Buffer {
  const content = Buffer.concat(parts);
  const size: number[] = [];
  for (let left = content.length; left > 0; left >>= 8) size.unshift(left & 0xff);
  const length = content.length < 0x80 ? [content.length] : [0x80 | size.length, ...size];
  return Buffer.concat([Buffer.from([tag, ...length]), content]);
}

export function sequence(...parts: readonly Uint8Array[]): Buffer {
  return der(0x30, ...parts);
}

/** `bytes` must be a positive number in its shortest form. */
export function integer(...bytes: readonly number[]): Buffer {
  return der(0x02, Buffer.from(bytes));
}

export function objectId(hex: string): Buffer {
  return der(0x06, Buffer.from(hex, 'hex'));
}

/** An object identifier as text, such as `2.5.4.3`. */
export function dottedId(value: Buffer): string {
  const arcs: number[] = [];
  let arc = 0;
  for (const byte of contentOf(value)) {
    arc = arc * 128 + (byte & 0x7f);
    if (byte >= 0x80) continue;
    arcs.push(arc);
    arc = 0;
  }
  const [firstTwo = 0, ...rest] = arcs;
  const first = Math.min(2, Math.floor(firstTwo / 40));
  return [first, firstTwo - first * 40, ...rest].join('.');
}

/** RFC 5280 wants years of two digits until 2049, and of four after that. */
export function time(ms: number): Buffer {
  const digits = `${new Date(ms).toISOString().replaceAll(/\D/g, '').slice(0, 14)}Z`;
  return digits < '2050' ? der(0x17, Buffer.from(digits.slice(2))) : der(0x18, Buffer.from(digits));
}

/** The content of a value. Throws a `RangeError` if it is cut off. */
export function contentOf(value: Buffer): Buffer {
  return value.subarray(...bounds(value));
}

/** The values inside a value. */
export function childrenOf(value: Buffer): Buffer[] {
  const children: Buffer[] = [];
  for (let rest = contentOf(value); rest.length > 0;) {
    const [, end] = bounds(rest);
    children.push(rest.subarray(0, end));
    rest = rest.subarray(end);
  }
  return children;
}

/** The value at a path of positions; -1 is the last. Throws a `RangeError` if there is none. */
export function childAt(value: Buffer, ...path: readonly number[]): Buffer {
  return path.reduce((parent, index) => {
    const child = childrenOf(parent).at(index);
    if (child === undefined) throw new RangeError('sequence truncated');
    return child;
  }, value);
}

function bounds(value: Buffer): [start: number, end: number] {
  const first = value.readUInt8(1);
  const start = first < 0x80 ? 2 : 2 + (first & 0x7f);
  const end = start + (first < 0x80 ? first : value.readUIntBE(2, start - 2));
  if (end > value.length) throw new RangeError('data truncated');
  return [start, end];
}
