import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { FakeFlavor, FakeVault } from '../../../../src/testing/index.ts';
import { createFakeVault } from '../../../support/fakes.ts';
import { wrongShare } from '../../../support/wrong-share.ts';
import { type Reply, request } from './request.ts';

const flavors: readonly FakeFlavor[] = ['openbao-2.7', 'openbao-2.6', 'vault-1.21'];

function generation(vault: FakeVault, flavor: FakeFlavor) {
  const isVault = flavor === 'vault-1.21';
  const base = isVault ? 'sys/generate-root' : 'sys/generate-root-token';
  return async (method: string, path: string, body?: unknown): Promise<Reply> => {
    const response = await request(
      vault.fetch,
      isVault ? '' : vault.keys.root,
      method,
      `${base}/${path}`,
      body,
    );
    return isVault ? { ...response, data: response.body } : response;
  };
}

describe.each(flavors)('a root token generated on %s', flavor => {
  it("decodes with the server's OTP, is root, and does not expire", async () => {
    const vault = createFakeVault({ flavor, shares: 3, threshold: 2 });
    const send = generation(vault, flavor);
    const { nonce, otp, otp_length: length } = (await send('POST', 'attempt')).data;
    expect(otp).toHaveLength(length as number);
    expect((await send('GET', 'attempt')).data['otp']).toBe('');
    await send('POST', 'update', { key: vault.keys.unseal[2], nonce });
    const last = await send('POST', 'update', { key: vault.keys.unseal[0], nonce });
    expect(last.data).toMatchObject({ complete: true, progress: 2, required: 2 });
    const decoded = await request(vault.fetch, '', 'POST', 'sys/decode-token', {
      encoded_token: last.data['encoded_token'],
      otp,
    });
    const token = decoded.data['token'] as string;
    vault.clock.advance('400d');
    const self = await request(vault.fetch, token, 'GET', 'auth/token/lookup-self');
    expect(self.data).toMatchObject({ policies: ['root'], ttl: 0, orphan: true, path: 'auth/token/root' });
    expect((await send('GET', 'attempt')).data).toMatchObject({ started: false });
  });

  it('is not issued for wrong shares, and the attempt stays open with its progress reset', async () => {
    const vault = createFakeVault({ flavor, shares: 3, threshold: 2 });
    const send = generation(vault, flavor);
    const { nonce } = (await send('POST', 'attempt')).data;
    const [key = ''] = vault.keys.unseal;
    await send('POST', 'update', { key, nonce });
    const wrong = await send('POST', 'update', { key: wrongShare(key), nonce });
    expect(wrong.status).toBe(flavor === 'vault-1.21' ? 400 : 500);
    expect(wrong.errors[0]).toContain('root generation aborted: unable to authenticate');
    expect((await send('GET', 'attempt')).data).toMatchObject({ started: true, progress: 0, nonce });
    expect((await send('DELETE', 'attempt')).status).toBe(204);
  });

  it('is encoded with any OTP of the right length', async () => {
    const vault = createFakeVault({ flavor });
    const send = generation(vault, flavor);
    const length = (await send('GET', 'attempt')).data['otp_length'] as number;
    const character = fc.constantFrom(...'abcxyzABCXYZ0189-_/+');
    await fc.assert(
      fc.property(fc.string({ unit: character, minLength: length, maxLength: length }), async otp => {
        const { nonce } = (await send('POST', 'attempt', { otp })).data;
        const created = await send('POST', 'update', { key: vault.keys.unseal[0], nonce });
        const encoded = Buffer.from(created.data['encoded_token'] as string, 'base64');
        const token = encoded.map((byte, index) => byte ^ otp.charCodeAt(index));
        const self = await request(
          vault.fetch,
          Buffer.from(token).toString(),
          'GET',
          'auth/token/lookup-self',
        );
        expect(self.data).toMatchObject({ policies: ['root'] });
      }),
      { numRuns: 25 },
    );
  });
});
