import Vault from 'hashi-vault-js';

export function open(address, token) {
  // It has no setting that keeps TLS connections open.
  const vault = new Vault({ baseUrl: `${address}/v1`, rootPath: 'secret', timeout: 60_000, proxy: false });
  return () => vault.readKVSecret(token, 'app');
}
