import { expect, test } from 'vitest';
import { VaultClient } from '../../../src/index.ts';
import { fromEnv } from '../../../src/node/index.ts';
import { createCertificateAuthority } from '../../servers/certificate-authority.ts';
import { loopback } from './loopback.ts';

test('fromEnv combines useNodeHttp with the CA from the environment', async () => {
  const { caPem, issue } = createCertificateAuthority();
  const { certificatePem: cert, keyPem: key } = issue();
  // Only node:http accepts a response that begins with an empty line.
  const response = '\r\nHTTP/1.1 200 OK\r\n\r\n{"sealed":false}';
  const { origin } = await loopback(({ socket }) => socket.end(response), { tls: { cert, key } });
  const environment = { VAULT_ADDR: origin, VAULT_CACERT_BYTES: caPem, VAULT_MAX_RETRIES: '0' };
  await expect(new VaultClient(fromEnv(environment)).sys.sealStatus()).rejects.toThrow('useNodeHttp');
  const vault = new VaultClient(fromEnv(environment, { useNodeHttp: true }));
  expect(await vault.sys.sealStatus()).toEqual({ sealed: false });
});
