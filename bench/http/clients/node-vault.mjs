import connect from 'node-vault';

export function open(address, token) {
  const vault = connect({ endpoint: address, token });
  return async () => (await vault.read('secret/data/app')).data;
}
