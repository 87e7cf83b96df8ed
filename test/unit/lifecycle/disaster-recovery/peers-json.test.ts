import { describe, expect, it } from 'vitest';
import { writePeersJson } from '../../../../src/lifecycle/disaster-recovery/peers-json.ts';

describe('writePeersJson', () => {
  it('writes what a server reads at its start', () => {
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
    [
      'a scheme',
      [{ id: 'a', address: 'https://node1:8201' }],
      /^peers\[0\]\.address: is "https:\/\/node1:8201"; write host:port without a scheme/,
    ],
    ['a path', [{ id: 'a', address: 'node1:8201/v1' }], /^peers\[0\]\.address: must be host:port/],
    ['no port', [{ id: 'a', address: 'node1' }], /^peers\[0\]\.address: must be host:port/],
    ['no name', [{ id: '', address: 'node1:8201' }], /^peers\[0\]\.id: must be the node_id/],
    [
      'a name twice',
      [
        { id: 'a', address: 'x:1' },
        { id: 'a', address: 'y:1' },
      ],
      /^peers\[1\]\.id: a is listed twice/,
    ],
    ['no voter', [{ id: 'a', address: 'x:1', nonVoter: true }], /^peers: must have at least one voter/],
    ['nobody', [], /^peers: must have at least one voter/],
  ])('refuses %s', (_what, peers, message) => {
    expect(() => writePeersJson(peers)).toThrow(message);
  });
});
