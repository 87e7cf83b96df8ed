import { expect, test } from 'vitest';
import { Secret, VaultClient } from '../../../src/index.ts';
import { backupBucket, fromEnv, nodeTransport } from '../../../src/node/index.ts';
import { captureWarnings } from '../../support/process-warnings.ts';
import { loopback } from './loopback.ts';

test.each<[string, (text: string) => unknown]>([
  [
    'the header Authorization',
    text => new VaultClient({ address: 'http://vault.test', headers: { Authorization: `Bearer ${text}` } }),
  ],
  ['the password in address', text => fromEnv({}, { address: `http://ada:${text}@vault.test` })],
  ['the password in proxy', text => nodeTransport({ proxy: `http://ada:${text}@proxy.test` })],
  [
    'secretAccessKey',
    async secretAccessKey => {
      const { origin: endpoint } = await loopback((_, response) => response.writeHead(403).end());
      const credentials = { accessKeyId: 'id', secretAccessKey };
      await expect(
        backupBucket({ bucket: 'backups', region: 'test', endpoint, credentials }).list(),
      ).rejects.toThrow('403');
    },
  ],
])('%s causes a warning only if it has the text of a printed Secret', async (where, use) => {
  const [warnings, secret] = [captureWarnings(), new Secret('secret')];
  await use(secret.reveal());
  expect(warnings).toEqual([]);
  await use(secret.toString());
  expect(warnings).toEqual([expect.stringContaining(`${where} has the text "[secret]"`)]);
});
