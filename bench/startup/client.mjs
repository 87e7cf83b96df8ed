import { VaultClient } from '@org/vault-lifecycle';

const vault = new VaultClient({ address: process.env.VAULT_ADDR, token: process.env.VAULT_TOKEN });
console.log((await vault.kv('secret').get('app')).data.password);
