import { createHash } from 'node:crypto';
import { inflateSync } from 'node:zlib';
import * as published from 'cctv-age';
import { expect, it } from 'vitest';
import { openAge, readIdentity } from './open-age.ts';

/** The failure kinds of the test vectors, and the matching error messages. */
const words: Readonly<Record<string, RegExp>> = {
  'no match': /the file is for another key/,
  'HMAC failure': /the header was changed/,
  'header failure': /the header is damaged/,
  'payload failure': /the content is damaged or cut off/,
  'armor failure': /the text is damaged|the header is damaged: it does not begin/,
};

interface Vector {
  readonly name: string;
  readonly fields: ReadonlyMap<string, string>;
  readonly file: Buffer;
}

/** The vectors that the format's authors publish. */
function vectors(): Vector[] {
  return Object.entries(published).map(([name, content]) => {
    const bytes = Buffer.from(content as Uint8Array);
    const end = bytes.indexOf('\n\n');
    const lines = bytes.toString('utf8', 0, end).split('\n');
    const fields = new Map(lines.map(line => line.split(': ', 2) as [string, string]));
    const file = bytes.subarray(end + 2);
    return { name, fields, file: fields.get('compressed') === 'zlib' ? inflateSync(file) : file };
  });
}

it('age decryption passes the official test vectors', { tags: 'heavy' }, () => {
  const ours = vectors().filter(({ fields }) => /^AGE-SECRET-KEY-1/.test(fields.get('identity') ?? ''));
  expect(ours.length).toBeGreaterThan(60);
  for (const { name, fields, file } of ours) {
    const identity = readIdentity(fields.get('identity') as string, 'identity');
    const expected = fields.get('expect') as string;
    if (expected === 'success') {
      const hash = createHash('sha256').update(openAge(file, identity)).digest('hex');
      expect(hash, name).toBe(fields.get('payload'));
    } else {
      expect(() => openAge(file, identity), name).toThrow(words[expected]);
    }
  }
});
