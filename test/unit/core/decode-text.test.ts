import { expect, test } from 'vitest';
import { decodeText } from '../../../src/core/decode-text.ts';
import { notUtf8, otherEncodings } from '../../support/encodings.ts';

const text = '{"name": "Grüße 🔑"}\r\n';

test.each([
  ['UTF-8', Buffer.from(text)],
  ['UTF-8 with a byte order mark', Buffer.from(`\uFEFF${text}`)],
])('decodeText decodes %s', (_encoding, bytes) => {
  expect(decodeText(bytes, 'file')).toBe(text);
});

test.each<readonly [string, Buffer]>([
  ...otherEncodings.map(([name, encode]) => [name, encode('Grüße')] as const),
  ['UTF-16 of ASCII, which is also valid UTF-8', Buffer.from('hvs.one', 'utf16le')],
  ['a truncated UTF-8 character', Buffer.from('ü').subarray(0, 1)],
  ['UTF-32', Buffer.from('fffe00006100000062000000', 'hex')],
])('decodeText rejects %s', (_what, bytes) => {
  expect(() => decodeText(bytes, 'f')).toThrow(`f: ${notUtf8}`);
});

test('decodeText returns an empty string for an empty file', () => {
  expect(decodeText(new Uint8Array(), 'f')).toBe('');
});
