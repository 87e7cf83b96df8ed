export interface DerValue {
  readonly tag: number;
  readonly bytes: Uint8Array;
  /** The nested values of a constructed value, such as a sequence. Otherwise it is empty. */
  readonly parts: readonly DerValue[];
}

/**
 * Reads the first certificate or signing request of a PEM text, or plain base64. `undefined` if it is
 * neither.
 */
export function readDocument(text: string): DerValue | undefined {
  try {
    return readDer(
      Uint8Array.fromBase64(/-BEGIN [A-Z ]*CERTIFICATE[A-Z ]*-+([^-]+)/.exec(text)?.[1] ?? text),
    )[0];
  } catch {
    return undefined;
  }
}

/** Returns the values that follow each other in `der`, as far as they are complete. */
export function readDer(der: Uint8Array): DerValue[] {
  const values: DerValue[] = [];
  for (let at = 0; at < der.length;) {
    const [tag = 0, size = 0] = der.subarray(at, at + 2);
    const start = at + 2 + Math.max(0, size - 0x80);
    at =
      start + (size < 0x80 ? size : der.subarray(at + 2, start).reduce((sum, byte) => sum * 256 + byte, 0));
    if (at > der.length) break;
    const bytes = der.subarray(start, at);
    values.push({ tag, bytes, parts: tag & 0x20 ? readDer(bytes) : [] });
  }
  return values;
}
