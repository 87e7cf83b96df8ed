import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { loopback } from '../../unit/node/loopback.ts';
import { blockOf, outputOf } from './migration-pages.ts';

it("the gateway recipe in docs/connections.md sends the gateway's current token", async () => {
  const folder = mkdtempSync(join(tmpdir(), 'gateways-page-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const seen: string[] = [];
  const { origin } = await loopback(({ url, headers }, response) => {
    seen.push(`${url} ${headers.authorization}`);
    response.end('{"data":{}}');
  });
  const code = `${blockOf('connections.md', '## Gateways').code.replace('https://gateway.example', origin)}
    for (const token of ['first', 'second']) {
      process.getBuiltinModule('fs').writeFileSync('gateway-token', token);
      await vault.read('kv/a');
    }`;
  await outputOf({ language: 'ts', code }, { folder, env: {} });
  expect(seen).toEqual(['/vault/v1/kv/a Bearer first', '/vault/v1/kv/a Bearer second']);
});
