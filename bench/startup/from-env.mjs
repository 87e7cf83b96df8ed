import { VaultClient } from '@org/vault-lifecycle';
import { fromEnv } from '@org/vault-lifecycle/node';

const vault = new VaultClient(fromEnv());
console.log((await vault.kv('secret').get('app')).data.password);
