import { readFileSync } from 'node:fs';
import { expect, it, onTestFinished } from 'vitest';
import { VaultClient } from '../../src/client.ts';
import { createFakeVault } from '../../src/testing/index.ts';
import { postgresConnection } from '../servers/start-postgres.ts';
import { putLoad, startService } from './tls-service.ts';

it('06-tls-service changes its certificate under load, and leaves no token behind', {
  timeout: 240_000,
}, async () => {
  const fake = createFakeVault({ rootToken: 'root' });
  const { url, close } = await fake.listen();
  onTestFinished(() => close());
  // The fake connects to no database.
  const service = await startService(
    new VaultClient({ address: url, token: 'root' }),
    postgresConnection('database.invalid'),
  );
  expect((await putLoad(service, 50, ({ serials }) => serials.size > 1)).failures).toEqual([]);
  expect(await service.stop()).toBe(0);
  expect(fake.inspect.tokens().filter(({ policies }) => policies.includes('app'))).toEqual([]);
});

it('06-tls-service has fewer than 60 lines', () => {
  const source = readFileSync(new URL('../../examples/06-tls-service.ts', import.meta.url), 'utf8');
  expect(source.split('\n').length).toBeLessThan(60);
});
