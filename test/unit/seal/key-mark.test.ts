import { expect, it } from 'vitest';
import { compareKeyGenerations, type KeyMark, parseMark } from '../../../src/seal/key-generation/key-mark.ts';
import { keyGenerationOfRecords } from '../../../src/seal/key-generation/key-records.ts';

const mark: KeyMark = {
  clusterId: 'a',
  seal: 'transit',
  sealKey: 'v1',
  shares: 5,
  threshold: 3,
  generation: '1-1',
};

it.each([
  ['"same" for a migration to Shamir', { seal: 'shamir', sealKey: undefined }, 'same'],
  ['"different" for new recovery shares', { generation: '1-2' }, 'different'],
  ['"different" for new unseal shares', { seal: 'shamir', generation: '2-1' }, 'different'],
  ['"unknown" for a new version of the KMS key', { sealKey: 'v2', generation: '1-2' }, 'unknown'],
  ['"unknown" for a migration to another KMS', { seal: 'static', generation: '1-2' }, 'unknown'],
  ['"unknown" for a missing generation ID', { generation: undefined }, 'unknown'],
  ['"different" for another threshold', { generation: undefined, threshold: 2 }, 'different'],
  ['"different" for another cluster', { generation: undefined, clusterId: 'b' }, 'different'],
])('compareKeyGenerations, given the key set before and after, returns %s', (_, change, expected) => {
  const other = { ...mark, ...change };
  expect([compareKeyGenerations(mark, other), compareKeyGenerations(other, mark)]).toEqual([
    expected,
    expected,
  ]);
});

it('compareKeyGenerations returns "unknown" for a damaged or missing key generation record', () => {
  for (const value of [null, 'x', { ...mark, shares: '5' }])
    expect(compareKeyGenerations(parseMark(value), mark)).toBe('unknown');
  expect(keyGenerationOfRecords(new Map())).toBeUndefined();
});

it('keyGenerationOfRecords derives a fixed key generation ID from fixed storage entries, so that saved IDs stay comparable', () => {
  const records = new Map([
    ['core/seal-config', Buffer.from('{"type":"transit","secret_shares":1,"secret_threshold":1}')],
    ['core/recovery-config', Buffer.from('{"secret_shares":5,"secret_threshold":3}')],
    // The end of a blob of OpenBao 2.7.2, and the first SHA-256 example of FIPS 180.
    ['core/hsm/barrier-unseal-keys', Buffer.from('2a041a027631', 'hex')],
    ['core/recovery-key', Buffer.from('abc')],
  ]);
  expect(keyGenerationOfRecords(records, 'a')).toEqual({ ...mark, generation: '00000000-ba7816bf' });
});

it('compareKeyGenerations returns "unknown" if only the encrypted recovery key differs under a Shamir seal', () => {
  const shamir = { ...mark, seal: 'shamir', sealKey: undefined };
  expect(compareKeyGenerations(shamir, { ...shamir, generation: '1-2' })).toBe('unknown');
});

it('compareKeyGenerations returns "unknown" if its second argument is undefined', () => {
  expect(compareKeyGenerations(mark, undefined)).toBe('unknown');
});

it('parseMark keeps the fields pendingRekey, previousGeneration and cancelled of a key generation record', () => {
  const unfinished = { ...mark, pendingRekey: 'ab', previousGeneration: '0-1', cancelled: true };
  expect(parseMark(unfinished)).toEqual(unfinished);
});

it.each([7, '', 'one\ntwo'])(
  'parseMark drops optional fields of a key generation record that have the invalid value %j',
  value => {
    const required = { seal: 'shamir', shares: 5, threshold: 3 };
    const names = ['clusterId', 'sealKey', 'generation', 'pendingRekey', 'previousGeneration', 'cancelled'];
    expect(parseMark({ ...required, ...Object.fromEntries(names.map(name => [name, value])) })).toEqual(
      required,
    );
  },
);

it('parseMark returns undefined for a key generation record without a threshold', () => {
  expect(parseMark({ ...mark, threshold: undefined })).toBeUndefined();
});

it.each([
  ['shamir', '2a041a027631'],
  ['transit', '2a021801'],
  ['transit', '2801'],
])(
  'keyGenerationOfRecords reads no KMS key ID for a %s seal from the barrier-unseal-keys storage entry %s',
  (type, blob) => {
    const records = new Map([
      ['core/seal-config', Buffer.from(JSON.stringify({ type }))],
      ['core/hsm/barrier-unseal-keys', Buffer.from(blob, 'hex')],
    ]);
    expect(keyGenerationOfRecords(records)).toEqual({ seal: type, shares: 0, threshold: 0 });
  },
);
