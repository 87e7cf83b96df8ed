import { describe, expect, it } from 'vitest';
import { nodesFromSrv } from '../../../src/node/nodes-from-srv.ts';

const record = (name: string, priority: number, weight: number) => ({ name, port: 8200, priority, weight });

describe('nodesFromSrv', () => {
  it('returns addresses sorted by priority and weight', async () => {
    const resolve = async () => [
      record('c.example.', 20, 1),
      record('b.example', 10, 1),
      record('a.example', 10, 9),
    ];
    expect(await nodesFromSrv('_vault._tcp.example', { resolve })).toEqual([
      'https://a.example:8200',
      'https://b.example:8200',
      'https://c.example:8200',
    ]);
  });

  it('throws an error with the host name if it has no SRV records or does not resolve', async () => {
    await expect(nodesFromSrv('x.example', { resolve: async () => [] })).rejects.toThrow(
      'nodesFromSrv: x.example has no SRV records',
    );
    const resolve = async () => Promise.reject(new Error('ENOTFOUND'));
    await expect(nodesFromSrv('x.example', { resolve })).rejects.toMatchObject({
      code: 'NETWORK',
      message: 'nodesFromSrv: x.example does not resolve',
    });
  });
});
