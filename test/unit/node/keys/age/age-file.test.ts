import { randomBytes } from 'node:crypto';
import { expect, it } from 'vitest';
import { sealAge } from '../../../../../src/node/keys/age/age-file.ts';
import { isSameRecipient, readRecipient } from '../../../../../src/node/keys/age/x25519.ts';
import { needsProgram } from '../../../../support/needs-program.ts';
import { AgeKey } from './age-tool.ts';
import { openAge, readIdentity } from './open-age.ts';

// The example key pair from the age specification.
const secret = 'AGE-SECRET-KEY-1GFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPQ4EGAEX';
const recipient = 'age1zvkyg2lqzraa2lnjvqej32nkuu0ues2s82hzrye869xeexvn73equnujwj';
const [identity, key] = [readIdentity(secret, 'identity'), readRecipient(recipient, 'recipient')];

it('the age CLI decrypts the files that the package encrypts, and the reverse', async context => {
  needsProgram(context, 'age', 'age-keygen');
  const tool = new AgeKey();
  try {
    const mine = readIdentity(tool.secret, 'tool');
    for (const size of [0, 1, 65_535, 65_536, 65_537, 200_000]) {
      const content = randomBytes(size);
      const sealed = await sealAge(content, readRecipient(tool.recipient, 'tool'));
      expect(tool.openBytes(sealed).equals(content), `${size} bytes`).toBe(true);
      for (const options of [[], ['-a']])
        expect(openAge(tool.seal(content, ...options), mine).equals(content), `${size} bytes`).toBe(true);
    }
  } finally {
    tool.remove();
  }
});

it('sealAge returns a different ciphertext on every call, and it decrypts to the input', async () => {
  const content = Buffer.from('a key share');
  const files = [await sealAge(content, key), await sealAge(content, key)];
  expect(files[0]).not.toBe(files[1]);
  for (const file of files) expect(openAge(Buffer.from(file), identity).toString()).toBe('a key share');
});

it('age decryption fails if any byte is changed or the file is truncated', async () => {
  const text = await sealAge(Buffer.from('a key share'), key);
  const file = Buffer.from(text.split('\n').slice(1, -2).join(''), 'base64');
  expect(openAge(file, identity).toString()).toBe('a key share');
  for (let at = 0; at < file.length; at++) {
    const changed = Buffer.from(file);
    changed.writeUInt8(file.readUInt8(at) ^ 1, at);
    expect(() => openAge(changed, identity), `byte ${at}`).toThrow('age: ');
    expect(() => openAge(file.subarray(0, at), identity), `${at} bytes`).toThrow('age: ');
  }
});

it('equivalent encodings of an age public key are parsed as the same recipient', () => {
  const upper = readRecipient(` ${recipient.toUpperCase()}\n`, 'recipient');
  expect(isSameRecipient(key, upper)).toBe(true);
  // X25519 ignores the highest bit.
  const other = Uint8Array.from(key, (byte, at) => (at === 31 ? byte ^ 0x80 : byte));
  expect(isSameRecipient(key, other)).toBe(true);
  expect(
    isSameRecipient(
      key,
      Uint8Array.from(key, byte => byte ^ 1),
    ),
  ).toBe(false);
});

it.each([
  [secret, 'is a secret key. Its holder must never hand it out'],
  [recipient.replace('zvkyg', 'zvkyq'), 'is mistyped or cut off'],
  [recipient.slice(0, -1), 'is mistyped or cut off'],
  [recipient.replace('age1z', 'age1Z'), 'is mistyped or cut off'],
  ['ssh-ed25519 AAAAC3Nz alice', 'is an SSH key'],
  ['', 'is mistyped or cut off'],
  // A low-order point (32 zero bytes), whose shared secret is predictable.
  [
    'age1qqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqq5cu47z',
    'is an insecure public key (a low-order point)',
  ],
])('readRecipient rejects an invalid public key without echoing it (%#)', (text, problem) => {
  expect(() => readRecipient(text, 'alice.age')).toThrow(`alice.age: ${problem}`);
  try {
    readRecipient(text, 'alice.age');
  } catch (error) {
    expect(String(error)).not.toMatch(/GFPYY|zvky|AAAAC3/i);
  }
});
