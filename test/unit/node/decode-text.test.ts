import { expect, test } from 'vitest';
import { decodeText } from '../../../src/node/files/decode-text.ts';

const text = '{"name": "Grüße 🔑"}\r\n';
const wide = Buffer.from(text, 'utf16le');

test.each([
  ['UTF-8', Buffer.from(text)],
  ['UTF-8 with a byte order mark', Buffer.from(`\uFEFF${text}`)],
  ['UTF-16 LE', Buffer.from(`\uFEFF${text}`, 'utf16le')],
  ['UTF-16 BE', Buffer.from(`\uFEFF${text}`, 'utf16le').swap16()],
  ['UTF-16 LE without a byte order mark', wide],
  ['UTF-16 BE without a byte order mark', Buffer.from(wide).swap16()],
])('decodeText decodes %s', (_encoding, bytes) => {
  expect(decodeText(bytes, 'file')).toBe(text);
});

test.each([
  ['Latin-1 text', Buffer.from(text, 'latin1'), 'f: is not UTF-8 (perhaps "ANSI"); save it as UTF-8'],
  ['a truncated UTF-8 character', Buffer.from('ü').subarray(0, 1), 'f: is not UTF-8'],
  [
    'a truncated UTF-16 character',
    Buffer.from('\uFEFFab', 'utf16le').subarray(0, 5),
    'f: is not valid utf-16le',
  ],
  ['UTF-32', Buffer.from('fffe00006100000062000000', 'hex'), 'f: is not valid utf-16le'],
  ['binary data', Buffer.from([0x89, 0x50, 0, 0x0a]), 'f: is not UTF-8'],
])('decodeText rejects %s', (_what, bytes, message) => {
  expect(() => decodeText(bytes, 'f')).toThrow(message);
});

test('decodeText returns an empty string for an empty file', () => {
  expect(decodeText(new Uint8Array(), 'f')).toBe('');
});
