import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { createFakeVault } from '@org/vault-lifecycle/testing';

type Span = { name: string; spanId: string; parentSpanId?: string; status: { code: number } };

test('each attempt is a span below the caller’s, and no secret or path is exported', async () => {
  await using fake = createFakeVault();
  fake.seed({
    policies: { app: 'path "secret/data/app/*" { capabilities = ["read"] }' },
    approle: { app: { role_id: 'app', secret_id: 'app-secret', token_policies: ['app'] } },
    kv: { 'secret/app/db': { password: 'hunter2' } },
  });
  fake.faults
    .on({ path: 'secret/*' })
    .respond(429, { errors: ['rate limit quota exceeded'] })
    .times(1);

  const exported: string[] = [];
  await using receiver = createServer(async (request, response) => {
    exported.push(await text(request));
    response.end('{}');
  });
  await once(receiver.listen(0, '127.0.0.1'), 'listening');
  await promisify(execFile)(process.execPath, ['--import', 'tsx', 'main.ts'], {
    env: {
      VAULT_ADDR: (await fake.listen()).url,
      VAULT_ROLE_ID: 'app',
      VAULT_SECRET_ID: 'app-secret',
      OTEL_EXPORTER_OTLP_ENDPOINT: `http://127.0.0.1:${(receiver.address() as AddressInfo).port}`,
    },
  });

  const spans: Span[] = exported
    .flatMap(body => JSON.parse(body).resourceSpans?.[0].scopeSpans ?? [])
    .flatMap(scope => scope.spans);
  const checkout = spans.find(({ name }) => name === 'checkout');
  const attempts = spans.filter(({ parentSpanId }) => parentSpanId === checkout?.spanId);
  assert.deepEqual(
    attempts.map(({ name, status }) => [name, status.code]),
    [
      ['GET /{+kv2}/data/{+path}', 2],
      ['GET /{+kv2}/data/{+path}', 0],
    ],
  );
  assert.match(exported.join(), /vault\.client\.request\.duration.*vault\.client\.events.*"retry"/);
  assert.doesNotMatch(exported.join(), /hunter2|app-secret|app\/db/);
});
