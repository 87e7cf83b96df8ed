import { describe, expect, it } from 'vitest';
import type { Transport } from '../../src/http/transport.ts';
import { networkError } from '../unit/http/scripted-transport.ts';
import { failure } from './errors.ts';
import { kvWith } from './kv-fixtures.ts';
import { sharedNode } from './shared.ts';

describe.each([0, -3_600_000, 3_600_000])(
  'a KV write whose connection is reset, with the client clock offset by %i ms,',
  aheadMs => {
    /** Returns an engine whose first write is reset, and the same engine for another client. */
    async function open(phase: 'before' | 'after', meanwhile?: () => Promise<unknown>) {
      const subject = await sharedNode();
      const mount = await kvWith(2);
      let isFirst = true;
      const transport: Transport = async request => {
        if (request.method === 'GET' || !isFirst) return await subject.transport(request);
        isFirst = false;
        if (phase === 'after') await (await subject.transport(request)).text();
        await meanwhile?.();
        throw networkError('ECONNRESET');
      };
      const clock = { ...subject.clock, nowMs: () => subject.clock.nowMs() + aheadMs };
      const kv = subject.connect({ token: subject.rootToken, transport, clock }).kv(mount);
      return { subject, kv, rival: subject.root.kv(mount) };
    }

    it('is not sent again if it was applied, even though another client has patched the secret since', async () => {
      const { kv, rival } = await open('after', () => rival.patch('app', { size: 2 }));
      await rival.write('app', { colour: 'blue' });
      expect(await kv.patch('app', { users: [{ name: 'a', mail: null }] })).toMatchObject({ version: 2 });
      expect((await rival.readMetadata('app')).current_version).toBe(3);
    });

    it('throws CHECK_AND_SET_FAILED with cas: 0 if it never arrived and another client had already written identical data', async () => {
      const { subject, kv, rival } = await open('before');
      await rival.write('job', { claimed: true }, { cas: 0 });
      await subject.passTime(2100);
      expect((await failure(kv.write('job', { claimed: true }, { cas: 0 }))).code).toBe(
        'CHECK_AND_SET_FAILED',
      );
    });
  },
);
