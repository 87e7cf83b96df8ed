import { Readable } from 'node:stream';
import { expect, it } from 'vitest';
import { reveal } from '../../../../src/core/secret.ts';
import { readRecipient } from '../../../../src/node/keys/age/x25519.ts';
import { readPgpKey, writePgpMessage } from '../../../../src/node/keys/pgp-text.ts';
import { promptShares } from '../../../../src/node/keys/prompt-shares.ts';
import { parseClusterKeys } from '../../../../src/seal/stores/parse-cluster-keys.ts';
import { notUtf8, otherEncodings } from '../../../support/encodings.ts';

const shares = [1, 2, 3, 4].map(x => Buffer.from(Array.from({ length: 33 }, (_, at) => at * 7 + x)));
const hex = shares.map(share => share.toString('hex'));
const [a, b, c, d] = shares.map(share => share.toString('base64'));

it('promptShares reads labelled, quoted shares', async () => {
  const text = `\uFEFFUnseal Key 1: ${a}\r\nRecovery Key 2: ${b}\r\nKey 3: ${c}\r\n  "${d}",\r\n`;
  const input = Readable.from([Buffer.from(text)]);
  const taken: string[] = [];
  for await (const { share } of promptShares({ threshold: 4, input })) taken.push(reveal(share));
  expect(taken).toEqual(hex);
});

it.each(otherEncodings)('promptShares rejects piped input in %s', async (_, encode) => {
  const input = Readable.from([encode(`\r\nSchlüssel 1: ${a}\r\n`)]);
  await expect(Array.fromAsync(promptShares({ threshold: 1, input }))).rejects.toThrow(`input: ${notUtf8}`);
});

it('parseClusterKeys reads colored CLI output, and rejects keys from two clusters', () => {
  const text = `\x1b[0mRecovery Key 1: ${a}\x1b[0m\r\nRecovery Key 2: ${b}\r\n\r\nInitial Root Token: t\r\n`;
  expect(parseClusterKeys(text, 'init.txt')).toMatchObject({
    recovery_keys: hex.slice(0, 2),
    root_token: 't',
  });
  expect(() => parseClusterKeys(`${text}Recovery Key 1: ${c}`, 'init.txt')).toThrow(
    'has "Recovery Key 1" twice',
  );
});

it('readRecipient accepts the public key lines of age-keygen, and rejects a file that includes the secret key', () => {
  const key = 'age1ffnu458dfkhrunv3x9cjrtmhq5dhdj3x5yj23y87tmxfr7l7ne2s0f3tws';
  for (const line of [`Public key: ${key}\n`, `# public key: ${key}`, `"${key}"`])
    expect(readRecipient(line, 'age')).toEqual(readRecipient(key, 'age'));
  expect(() => readRecipient(`# public key: ${key}\nAGE-SECRET-KEY-1QQ`, 'age')).toThrow('is a secret key');
});

it('readPgpKey accepts an armored key with indentation and trailing spaces', () => {
  const key = Buffer.alloc(120, 0x98);
  const armored = writePgpMessage(key).replaceAll('MESSAGE', 'PUBLIC KEY BLOCK');
  expect(readPgpKey(armored.replaceAll('\n', ' \r\n    '), 'pgp')).toEqual(key);
});
