import { expect, it } from 'vitest';
import { z } from 'zod';
import { VaultClient } from '../../../src/index.ts';
import { loadConfig } from '../../../src/secrets/index.ts';
import { createFakeVault } from '../../support/fakes.ts';

it('an error of loadConfig names the policy path if a policy denied the read, but not if no token was sent', async () => {
  const fake = createFakeVault();
  const vault = new VaultClient({ address: fake.url, transport: fake.transport });
  const { client_token } = await vault.withToken(fake.keys.root).auth.token.create({ policies: ['default'] });
  const messageFor = (token?: string) =>
    loadConfig(vault.withToken(token), { from: 'secret/app', schema: z.object({}) }).then(
      String,
      error => error.message,
    );
  expect(await messageFor(client_token)).toContain('the policy path is');
  expect(await messageFor()).toMatch(/no token was sent(?!.*the policy path is)/);
});
