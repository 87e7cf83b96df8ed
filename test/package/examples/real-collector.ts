import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { createFakeVault } from '../../../src/testing/index.ts';
import { freePort, returnPort } from '../../servers/free-port.ts';
import { waitUntil } from '../../servers/wait-until.ts';

const expected = [
  'checkout',
  'GET /{+kv2}/data/{+path}',
  'vault.client.request.duration',
  'vault.client.events',
];

/** Runs the installed OpenTelemetry example with its `collector.yaml`. Returns the names that the collector printed. */
export async function sendToCollector(otelcol: string, cwd: string): Promise<string> {
  await using fake = createFakeVault();
  fake.seed({
    policies: { app: 'path "secret/data/app/*" { capabilities = ["read"] }' },
    approle: { app: { role_id: 'app', secret_id: 'app-secret', token_policies: ['app'] } },
    kv: { 'secret/app/db': { password: 'hunter2' } },
  });
  const port = await freePort();
  const config = join(cwd, 'collector.yaml');
  writeFileSync(config, readFileSync(config, 'utf8').replace(/(?<=127\.0\.0\.1:)\d+/, String(port)));
  const collector = spawn(otelcol, ['--config', config]);
  let log = '';
  collector.stderr.on('data', chunk => {
    log += chunk;
  });
  const names = (): string[] => log.match(/(?<=Name *: ).*/g) ?? [];
  try {
    await once(collector, 'spawn');
    await waitUntil('the collector listens', () => log.includes('Everything is ready'));
    const env = {
      VAULT_ADDR: (await fake.listen()).url,
      VAULT_ROLE_ID: 'app',
      VAULT_SECRET_ID: 'app-secret',
      OTEL_EXPORTER_OTLP_ENDPOINT: `http://127.0.0.1:${port}`,
    };
    await promisify(execFile)(process.execPath, ['--import', 'tsx', 'main.ts'], { cwd, env });
    await waitUntil('it has spans and metrics', () => expected.every(name => names().includes(name)));
    return `the collector got ${names().join(', ')}`;
  } catch (error) {
    throw new Error(`${error}\n${log}`);
  } finally {
    collector.kill();
    returnPort(port);
  }
}
