import { createHmac } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import type { FakeFlavor, FakeVault } from '../../../../../src/testing/index.ts';
import { toBase32, totpCode } from '../../../../../src/testing/server/totp.ts';
import { createFakeVault } from '../../../../support/fakes.ts';
import { send } from '../../send.ts';

const flavors: readonly FakeFlavor[] = ['openbao-2.7', 'openbao-2.6', 'vault-1.21'];

/** A user whose logins need a TOTP code, and a generator of those codes. */
async function withPhone(flavor: FakeFlavor) {
  const vault = createFakeVault({ flavor, rootToken: 'root', seed: 3 });
  vault.clock.freeze();
  await send(vault, 'POST sys/auth/userpass', { type: 'userpass' });
  await send(vault, 'POST auth/userpass/users/ann', { password: 'right' });
  const login = async () => (await send(vault, 'POST auth/userpass/login/ann', { password: 'right' })).body;
  const { entity_id } = (await login()).auth as unknown as { entity_id: string };
  const method = await send(vault, 'POST identity/mfa/method/totp', { issuer: 'org', method_name: 'phone' });
  const method_id = method.body.data?.['method_id'] as string;
  const created = await send(vault, 'POST identity/mfa/method/totp/admin-generate', { method_id, entity_id });
  await send(vault, 'POST identity/mfa/login-enforcement/all', {
    mfa_method_ids: [method_id],
    auth_method_types: ['userpass'],
  });
  const secret = new URL(created.body.data?.['url'] as string).searchParams.get('secret') ?? '';
  return { vault, login, method_id, code: () => codeOf(secret, vault.clock.now()) };
}

/** An independent TOTP implementation, which uses the secret that an authenticator app gets. */
function codeOf(secret: string, atMs: number): string {
  const bits = [...secret]
    .map(digit => 'ABCDEFGHIJKLMNOPQRSTUVWXYZ234567'.indexOf(digit).toString(2).padStart(5, '0'))
    .join('');
  const key = Buffer.from((bits.match(/.{8}/g) ?? []).map(byte => Number.parseInt(byte, 2)));
  const count = Buffer.alloc(8);
  count.writeUInt32BE(Math.floor(atMs / 30_000), 4);
  const mac = createHmac('sha1', key).update(count).digest();
  const start = (mac.at(-1) as number) % 16;
  return String((mac.readUInt32BE(start) % 2 ** 31) % 1e6).padStart(6, '0');
}

const complete = async (vault: FakeVault, login: { readonly auth?: unknown }, code: string) => {
  const { mfa_requirement } = login.auth as { mfa_requirement: { mfa_request_id: string } };
  const { mfa_request_id } = mfa_requirement;
  return await send(vault, 'POST sys/mfa/validate', { mfa_request_id, mfa_payload: { phone: [code] } });
};

describe.each(flavors)('a login of %s that needs a second factor', flavor => {
  it('issues no token until a valid TOTP code is sent, and accepts each code once', async () => {
    const { vault, login, method_id, code } = await withPhone(flavor);
    const waiting = await login();
    expect(waiting.auth).toMatchObject({
      client_token: '',
      mfa_requirement: {
        mfa_constraints: {
          all: { any: [{ type: 'totp', id: method_id, uses_passcode: true, name: 'phone' }] },
        },
      },
    });
    expect((await complete(vault, waiting, '12')).status).toBe(403);
    const done = await complete(vault, waiting, code());
    expect(done.body.auth?.client_token).not.toBe('');
    expect((await complete(vault, waiting, code())).body.errors).toEqual(['invalid request ID']);
    expect((await complete(vault, await login(), code())).status).toBe(403);
    vault.clock.advance('1m');
    expect((await complete(vault, await login(), code())).status).toBe(200);
  });

  it('is rejected after five minutes, or after five wrong TOTP codes', async () => {
    const { vault, login, code } = await withPhone(flavor);
    const early = await login();
    vault.clock.advance('5m');
    expect((await complete(vault, early, code())).body.errors).toEqual(['invalid request ID']);
    for (let attempt = 0; attempt < 5; attempt++) await complete(vault, await login(), '12');
    const rejected = await complete(vault, await login(), code());
    expect(rejected.body.errors?.[0]).toContain('maximum TOTP validation attempts 6 exceeded');
  });
});

describe('TOTP codes', () => {
  it('match RFC 6238, appendix B', () => {
    const key = (length: number): Buffer => Buffer.from('1234567890'.repeat(7).slice(0, length));
    const at = (seconds: number): number => Math.floor(seconds / 30);
    expect(totpCode(key(20), at(59), { algorithm: 'SHA1', digits: 8 })).toBe('94287082');
    expect(totpCode(key(32), at(1111111109), { algorithm: 'SHA256', digits: 8 })).toBe('68084774');
    expect(totpCode(key(64), at(20000000000), { algorithm: 'SHA512', digits: 8 })).toBe('47863826');
  });

  it('use secret keys that toBase32 encodes as in RFC 4648', () => {
    expect(toBase32(Buffer.from('foobar'))).toBe('MZXW6YTBOI');
    expect(toBase32(Buffer.from('foob'))).toBe('MZXW6YQ');
  });
});
