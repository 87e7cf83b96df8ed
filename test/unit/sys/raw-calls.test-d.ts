import { expectTypeOf } from 'vitest';
import { api } from '../../../src/api/index.ts';
import type { Envelope, VaultClient } from '../../../src/index.ts';

declare const vault: VaultClient;
declare const verb: 'read' | 'list' | 'write';
declare const optional: { wrapTtl?: string };

export async function rawCalls(): Promise<Envelope<{ user: string }>> {
  await vault[verb]('a');
  const { data } = await vault.read<{ user: string }>('a', {}, { timeoutMs: 1 });
  expectTypeOf(data.user).toBeString();
  // @ts-expect-error The option is `wrapTtl`.
  await vault.read('a', {}, { timeoutMs: 1, wrapTTL: '5m' });
  return await vault.read('a');
}

export async function wrappedCalls(): Promise<void> {
  expectTypeOf((await vault.read('a', {}, { wrapTtl: '5m' })).wrap_info.token).toBeString();
  expectTypeOf((await vault.write('a', {}, { wrapTtl: 300 })).wrap_info.token).toBeString();
  // @ts-expect-error The response may not be wrapped.
  (await vault.read('a', {}, optional)).wrap_info.token;
  // @ts-expect-error A wrapped login has no data.
  (await vault.sys.wrapping.unwrap('t')).data['user'];
  expectTypeOf((await vault.sys.wrapping.unwrap<{ user: string }>('t')).data.user).toBeString();
}

export async function claimsNeedNotBeStrings(): Promise<unknown> {
  const { data: role } = await api(vault, 'auth/jwt').read('role/{name}', { name: 'a' });
  return { groups: ['a', 'b'], email_verified: true } satisfies typeof role.bound_claims;
}
