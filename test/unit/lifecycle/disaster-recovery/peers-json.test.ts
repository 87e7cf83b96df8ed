import { describe, expect, it } from 'vitest';
import { writePeersJson } from '../../../../src/lifecycle/disaster-recovery/peers-json.ts';
import { captureWarnings } from '../../../support/process-warnings.ts';

describe('writePeersJson', () => {
  it('writes the peers in the format that a server reads at startup', () => {
    const text = writePeersJson([
      { id: 'node1', address: '10.0.0.1:8201' },
      { id: 'node2', address: '[fd00::2]:8201', nonVoter: true },
    ]);
    expect(JSON.parse(text)).toEqual([
      { id: 'node1', address: '10.0.0.1:8201', non_voter: false },
      { id: 'node2', address: '[fd00::2]:8201', non_voter: true },
    ]);
    expect(text.endsWith('\n')).toBe(true);
  });

  it.each([
    ['10.0.0.1:8200', 1],
    ['[fd00::2]:8200', 1],
    ['[fd00::8200]:8201', 0],
    ['node1:18200', 0],
  ])('writes %s, and warns %i times of the API port', (address, count) => {
    const warnings = captureWarnings();
    expect(writePeersJson([{ id: 'node1', address }])).toContain(address);
    expect(warnings).toEqual(Array(count).fill(expect.stringContaining(address)));
  });

  it.each([
    [
      'an address with a scheme',
      [{ id: 'a', address: 'https://node1:8201' }],
      /^peers\[0\]\.address: is "https:\/\/node1:8201"; write host:port without a scheme/,
    ],
    [
      'an address with a path',
      [{ id: 'a', address: 'node1:8201/v1' }],
      /^peers\[0\]\.address: must be host:port/,
    ],
    ['an address without a port', [{ id: 'a', address: 'node1' }], /^peers\[0\]\.address: must be host:port/],
    ['an empty ID', [{ id: '', address: 'node1:8201' }], /^peers\[0\]\.id: must be the node_id/],
    [
      'a duplicate ID',
      [
        { id: 'a', address: 'x:1' },
        { id: 'a', address: 'y:1' },
      ],
      /^peers\[1\]\.id: a is listed twice/,
    ],
    [
      'a list without a voter',
      [{ id: 'a', address: 'x:1', nonVoter: true }],
      /^peers: must have at least one voter/,
    ],
    ['an empty list', [], /^peers: must have at least one voter/],
  ])('rejects %s', (_what, peers, message) => {
    expect(() => writePeersJson(peers)).toThrow(message);
  });
});
