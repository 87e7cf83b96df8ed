import { expect, it } from 'vitest';
import { pemBlocks } from '../../../../src/testing/x509/pem.ts';

const block = (type = 'A', content = 'aGk=\n') =>
  `-----BEGIN ${type}-----\n${content}-----END ${type}-----\n`;

/** Each result is what `pem.Decode` of Go 1.26 finds in the text, as `type:content`. */
const vectors: [string, string, string[]][] = [
  ['an intact block', block(), ['A:hi']],
  ['no last line break', block().trim(), ['A:hi']],
  ['CRLF', block().replaceAll('\n', '\r\n'), ['A:hi']],
  ['CRLF without the last LF', block().replaceAll('\n', '\r\n').slice(0, -1), []],
  ['CR alone', block().replaceAll('\n', '\r'), []],
  ['spaces for line breaks', block().replaceAll('\n', ' '), []],
  ['escaped line breaks', block().replaceAll('\n', '\\n'), []],
  ['an indented BEGIN marker', ` ${block()}`, []],
  ['an indented END marker', block('A', 'aGk=\n '), []],
  ['a byte order mark', `\ufeff${block()}`, []],
  ['blanks after the markers', block().replaceAll('\n', ' \t\n'), ['A:hi']],
  ['text after the END marker', `${block().trim()}"`, []],
  ['blanks and empty lines in the base64', block('A', '\n a\tG\n\nk=\n'), ['A:hi']],
  ['base64 without padding', block('A', 'aGk\n'), []],
  ['base64url', block('A', '-_-_\n'), []],
  ['an empty block', block('A', ''), ['A:']],
  ['headers', block('A', 'Name: value\n\naGk=\n'), ['A:hi']],
  ['headers alone', block('A', 'Name: value\n'), []],
  ['markers of different types', block().replace('END A', 'END B'), []],
  ['text around the blocks', `one\n${block()}two\n${block('B C')}three`, ['A:hi', 'B C:hi']],
  ['two blocks on one line', block().trim() + block('B'), []],
  ['a damaged block before an intact one', block('A', '!\n') + block('B'), ['B:hi']],
  ['a block that is cut off before an intact one', `-----BEGIN A-----\naG\n${block('B')}`, ['B:hi']],
];

it.each(vectors)('pemBlocks finds the same blocks as Go in a text with %s', (_name, text, expected) => {
  expect(pemBlocks(text).map(({ type, bytes }) => `${type}:${bytes}`)).toEqual(expected);
});
