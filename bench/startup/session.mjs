import { openSession, VaultClient } from '@org/vault-lifecycle';
import { appRoleFromEnv, fromEnv } from '@org/vault-lifecycle/node';

const { vault } = await openSession(new VaultClient(fromEnv()), appRoleFromEnv());
console.log((await vault.kv('secret').get('app')).data.password);
