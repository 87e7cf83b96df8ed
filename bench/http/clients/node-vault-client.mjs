import VaultClient from 'node-vault-client';

export function open(address, token) {
  const vault = new VaultClient({
    api: { url: address },
    auth: { type: 'token', config: { token } },
    logger: false,
  });
  return async () => (await vault.read('secret/data/app')).getData();
}
