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
  ['a migration to Shamir', { seal: 'shamir', sealKey: undefined }, 'same'],
  ['new recovery shares', { generation: '1-2' }, 'different'],
  ['new unseal shares', { seal: 'shamir', generation: '2-1' }, 'different'],
  ['a new version of the KMS key', { sealKey: 'v2', generation: '1-2' }, 'unknown'],
  ['a migration to another KMS', { seal: 'static', generation: '1-2' }, 'unknown'],
  ['no generation', { generation: undefined }, 'unknown'],
  ['another threshold', { generation: undefined, threshold: 2 }, 'different'],
  ['another cluster', { generation: undefined, clusterId: 'b' }, 'different'],
])('compareKeyGenerations compares shares across %s', (_, change, expected) => {
  const other = { ...mark, ...change };
  expect([compareKeyGenerations(mark, other), compareKeyGenerations(other, mark)]).toEqual([
    expected,
    expected,
  ]);
});

it('a damaged or missing key generation is treated as unknown', () => {
  for (const value of [null, 'x', { ...mark, shares: '5' }])
    expect(compareKeyGenerations(parseMark(value), mark)).toBe('unknown');
  expect(keyGenerationOfRecords(new Map())).toBeUndefined();
});

it('keyGenerationOfRecords keeps the stored format of a key generation', () => {
  const records = new Map([
    ['core/seal-config', Buffer.from('{"type":"transit","secret_shares":1,"secret_threshold":1}')],
    ['core/recovery-config', Buffer.from('{"secret_shares":5,"secret_threshold":3}')],
    // The end of a blob of OpenBao 2.7.2, and the first SHA-256 example of FIPS 180.
    ['core/hsm/barrier-unseal-keys', Buffer.from('2a041a027631', 'hex')],
    ['core/recovery-key', Buffer.from('abc')],
  ]);
  expect(keyGenerationOfRecords(records, 'a')).toEqual({ ...mark, generation: '00000000-ba7816bf' });
});
