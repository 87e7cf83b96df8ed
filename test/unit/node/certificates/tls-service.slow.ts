import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { putLoad, startServiceOnFake } from './tls-service.ts';

it('the example 06-tls-service rotates its certificate under load, and leaves no token behind', {
  timeout: 240_000,
}, async () => {
  const { fake, service } = await startServiceOnFake();
  const load = await putLoad(service, { perSecond: 25, perConnection: 5 }, ({ serials }) => serials.size > 1);
  expect(load.failures).toEqual([]);
  expect(await service.stop()).toBe(0);
  expect(fake.inspect.tokens().filter(({ policies }) => policies.includes('app'))).toEqual([]);
});

it('the example 06-tls-service has fewer than 60 lines', () => {
  const source = readFileSync(new URL('../../../../examples/06-tls-service.ts', import.meta.url), 'utf8');
  expect(source.split('\n').length).toBeLessThan(60);
});
