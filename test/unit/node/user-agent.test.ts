import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { VaultClient } from '../../../src/index.ts';
import { loopback } from './loopback.ts';

const { version } = JSON.parse(readFileSync(new URL('../../../package.json', import.meta.url), 'utf8'));

test('the User-Agent has the package version unless the caller overrides it', async () => {
  const seen: unknown[] = [];
  const { origin: address } = await loopback((request, response) => {
    seen.push(request.headersDistinct['user-agent']);
    response.end('{"sealed":false}');
  });
  for (const headers of [{}, { 'user-AGENT': 'shop/2' }]) {
    await new VaultClient({ address, headers }).sys.sealStatus();
  }
  expect(seen).toEqual([[`vault-lifecycle/${version}`], ['shop/2']]);
});
