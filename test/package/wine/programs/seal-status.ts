// Connects with the settings of the environment.
import { VaultClient } from '@org/vault-lifecycle';
import { fromEnv } from '@org/vault-lifecycle/node';

console.log((await new VaultClient(fromEnv()).sys.sealStatus()).type);
