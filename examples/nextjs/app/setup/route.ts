import { isVaultError } from '@org/vault-lifecycle';
import { passwordPolicies } from '@org/vault-lifecycle/engines';
import { connect } from '../../lib/vault';

export async function POST() {
  // Authenticate the caller here.
  const { session } = await connect();
  const password = await passwordPolicies(session).generate('app');
  try {
    await session.vault.kv('secret').write('app/admin', { password }, { cas: 0 }); // never overwrites
    return new Response(null, { status: 201 });
  } catch (error) {
    if (!isVaultError(error, 'CHECK_AND_SET_FAILED')) throw error;
    return new Response(null, { status: 409 });
  }
}
