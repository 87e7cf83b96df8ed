// Reads a secret with the token that `bao login` has stored.
import { openSession, tokenMethod, VaultClient } from '@org/vault-lifecycle';
import { fromEnv, tokenFile } from '@org/vault-lifecycle/node';

const session = await openSession(new VaultClient(fromEnv()), tokenMethod(tokenFile()));
console.log((await session.vault.kv('secret').get('app/db')).data['user']);
