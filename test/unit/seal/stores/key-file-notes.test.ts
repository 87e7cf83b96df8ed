import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { joinPieces } from '../../../../src/seal/stores/init-output/key-text.ts';
import { parseClusterKeys } from '../../../../src/seal/stores/parse-cluster-keys.ts';
import outputs from './fixtures/init-output.json' with { type: 'json' };

beforeEach(() => void vi.spyOn(process, 'emitWarning').mockImplementation(() => {}));
afterEach(() => vi.restoreAllMocks());

const read = (text: string) => parseClusterKeys(text, 'keys');
const intact = outputs['openbao-2.7.2.plain.table'];
const token = read(intact).root_token as string;
const uuid = '8a3c5d1e-1234-4abc-9def-0123456789ab';
const other = Buffer.from('Another Share Of Another Cluster!').toString('base64');
/** Laid out as Vault's long tokens are: a signature, and the short token that it signs. */
const long = `hvs.CAESIJ--${'Qx7_'.repeat(10)}Gh4KH${'Gh2cy5TS'.repeat(4)}jRndG-`;
const withToken = (value: string): string => intact.replace(token, () => value);

it.each(
  Object.entries({
    'the form hvs.CAESIJ--...-, with "--" inside and "-" last': long,
    'a colon': 'my:token',
    punctuation: 'tok$en!',
    'the form of a UUID': uuid,
    'a word': 'hvs.test',
    'the old prefix': 's.root',
    capitals: 'hvs.EXAMPLE',
    'one repeated letter': 's.xxxxxxxx',
  }),
)('parseClusterKeys returns the root token unchanged if it has %s', (_, value) => {
  expect(read(withToken(value)).root_token).toBe(value);
});

it('parseClusterKeys rejoins a long token that is wrapped at any position, and ignores a comment on the next line', () => {
  for (let at = 'hvs.C'.length; at <= long.length; at++) {
    const wrapped = `${long.slice(0, at)}\n${long.slice(at)}`.trim();
    expect(read(withToken(`${wrapped}\nwJones`)).root_token).toBe(long);
  }
});

it.each(
  Object.entries({
    'is truncated': long.slice(0, -3),
    'is wrapped and truncated': `${long.slice(0, 32)}\n${long.slice(32, 50)}`,
    'has a foreign character': `${long.slice(0, 40)}…${long.slice(41)}`,
  }),
)('parseClusterKeys rejects a long token that %s', (_, value) => {
  expect(() => read(withToken(value))).toThrow(/complete token.*\(line \d+\)$/);
});

it('parseClusterKeys reads the root token, and not a UUID that someone added to its label', () => {
  expect(read(intact.replace('Token:', `Token (cluster ${uuid}):`))).toEqual(read(intact));
});

const notes = Object.entries({
  'the UUID of a password manager item': `Initial root token is in vault item ${uuid}`,
  'the UUID of a password manager item after a colon': `Initial root token item: ${uuid}`,
  'a request ID': `Initial root token revoked, request ${uuid}`,
  'a PGP fingerprint': 'Unseal Key 2 was given to Alice, PGP 4AEE18F83AFDEB23B3C1D2E4F5A6B7C8D9E0F1A2',
  'a commit hash': 'Initial root token revoked in commit 3f786850e387550fdab836ed7e6dc881de23001b',
  'a date': 'Initial root token revoked 20260101-1200',
  'a user name': 'Initial root token is in the safe, ask wJones',
  'another token': `admin token: hvs.${'Ab'.repeat(12)}`,
});

it.each(notes)(
  'parseClusterKeys ignores a note with %s in a key file, even if a share or the root token was removed',
  (_, note) => {
    for (const removed of [/^$/g, /Initial Root.*\n/g, /Unseal Key 2.*\n/g]) {
      const text = intact.replaceAll(removed, '');
      for (const noted of [`${text}\n${note}\n`, `${note}\n${text}`]) expect(read(noted)).toEqual(read(text));
    }
  },
);

it.each(['old key before rekey', 'Unseal Key 1 (old)'])(
  'parseClusterKeys ignores an extra key labelled "%s" if no share is missing',
  label => {
    const withoutCount = intact.slice(0, intact.indexOf(token) + token.length);
    for (const text of [intact, withoutCount])
      expect(read(`${text}\n${label}: ${other}\n`)).toEqual(read(text));
  },
);

it.each(['AAAA', btoa('share-one'), 'a'.repeat(44)])(
  'parseClusterKeys accepts the dummy share %s, as a test fixture might contain it',
  share => {
    expect(read(`Unseal Key 1: ${share}\nInitial Root Token: root`).keys_base64).toEqual([share]);
  },
);

it('parseClusterKeys reads the key of a single-share cluster whose base64 padding is missing', () => {
  const key = Buffer.from(other, 'base64').toString('base64', 0, 32);
  const text = `Unseal Key 1: ${key.slice(0, -1)}\n\nVault initialized with 1 key shares`;
  expect(read(text).keys_base64).toEqual([key]);
});

it.each([
  ['my:token', 'my:token'],
  ['revoked on Monday', undefined],
])('parseClusterKeys tells a YAML root_token from a note: "%s" gives %j', (value, expected) => {
  const text = outputs['openbao-2.7.2.plain.yaml'].replace(/(?<=root_token: ).*/, value);
  expect(read(text).root_token).toBe(expected);
});

it('joinPieces stops rejoining a line-wrapped key once the result is longer than any valid key', () => {
  const isComplete = vi.fn(() => false);
  joinPieces(Array(5000).fill('A'.repeat(64)), isComplete);
  expect(isComplete.mock.calls.length).toBeLessThan(200);
});

it('parseClusterKeys rejects the YAML of two clusters, instead of reading only the second', () => {
  const text = outputs['openbao-2.7.2.plain.yaml'] + outputs['vault-2.0.1.plain.yaml'];
  expect(() => read(text)).toThrow('has a field twice');
});

it('parseClusterKeys rejects YAML from which a share was removed in both the hex and the base64 list', () => {
  const text = outputs['vault-2.0.1.plain.yaml'].replaceAll(/(?<=unseal_keys_\w+:\n)- .*\n/g, '');
  expect(() => read(text)).toThrow('"unseal_shares" has another number');
});

it.each([
  ['in hex', Buffer.from(other, 'base64').toString('hex')],
  ['in base64', other],
])('parseClusterKeys rejects an unlabelled share %s if the file states no share count', (_, share) => {
  const text = `${share}\n\n${intact.slice(0, intact.indexOf(token) + token.length)}`;
  expect(() => read(text)).toThrow(/not where "operator init" prints it.*\(line 1\)$/);
});

it('parseClusterKeys reads a share that its owner has encrypted', () => {
  const encrypted = Buffer.alloc(60, 0xe7).toString('base64');
  expect(read(`Unseal Key 1: ${encrypted}`).keys_base64).toEqual([encrypted]);
});

it('parseClusterKeys rejects a base64 share that lost its last character', () => {
  expect(() => read(`Unseal Key 1: ${other.slice(0, -1)}\n`)).toThrow('complete key share');
});

it.each([
  ['partial lengths', [225, 7, 7, 224, 7, 1, 7]],
  ['a five-byte length', [255, 0, 0, 1, 2, ...Array(258).fill(7)]],
  ['a two-byte length', [193, 1, ...Array(449).fill(7)]],
])('parseClusterKeys reads a PGP message with %s only if it is complete', (_, data) => {
  const sessionKey = [0xc1, 40, 3, ...Array(8).fill(7), 18, ...Array(30).fill(0xe7)];
  const message = Buffer.from([...sessionKey, 0xd2, ...data]);
  const share = message.toString('base64');
  expect(read(`Unseal Key 1: ${share}`).keys_base64).toEqual([share]);
  const truncated = message.subarray(0, -1).toString('base64');
  expect(() => read(`Unseal Key 1: ${truncated}`)).toThrow('complete key share');
});

it('parseClusterKeys rejects an hvs. token split by a line break or an ellipsis if no embedded length shows that it is complete', () => {
  const value = `hvs.CAES${'Qx7z'.repeat(20)}`;
  expect(read(withToken(value)).root_token).toBe(value);
  for (const gap of ['\n', '…'])
    expect(() => read(withToken(value.slice(0, 50) + gap + value.slice(50)))).toThrow('complete token');
});

it.each(['s.Qx7z', 'hvs.Qx7z'])(
  'parseClusterKeys rejects the truncated token %s even if its label "Root Token" was changed to lower case',
  part => {
    expect(() => read(withToken(part).replace('Root Token', 'root token'))).toThrow('complete token');
  },
);

it('parseClusterKeys reads the root token if someone added words between the label and the token', () => {
  expect(read(withToken(`revoke soon ${token}`)).root_token).toBe(token);
});
