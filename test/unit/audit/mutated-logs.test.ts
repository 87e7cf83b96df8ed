// @module-tag heavy

import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { auditAlerts, readAuditLog, tokenEntries, whoRead } from '../../../src/audit/index.ts';
import { VaultClient } from '../../../src/index.ts';
import { leastPolicy } from '../../../src/policy/index.ts';
import { expectResultOrTypedError, mutationsOf } from '../../support/mutations.ts';
import { scriptedTransport } from '../http/scripted-transport.ts';
import { all, entryOf } from './logs.ts';

const token = `hmac-sha256:${'0'.repeat(64)}`;
const vault = new VaultClient({ address: 'http://127.0.0.1:8200', transport: scriptedTransport() });
const auth = {
  client_token: token,
  accessor: token,
  display_name: 'app',
  entity_created: true,
  policies: ['app', 'root'],
  metadata: { role: 'app' },
};
const policy_results = {
  allowed: true,
  granting_policies: [{ name: 'app', namespace_path: 'team/', type: 'acl' }],
};
const request = {
  remote_port: 1,
  client_token: token,
  mount_point: 'team/secret/',
  mount_type: 'kv',
  namespace: { id: 'a', path: 'team/' },
  data: { a: 'value' },
};
const allowed = entryOf(1, 'read secret/a', { auth: { ...auth, policy_results }, request });
const entries = [
  allowed,
  entryOf(2, 'update sys/policy/a', { auth, request }),
  entryOf(3, 'read auth/jwt/login', {
    type: 'response',
    auth,
    request,
    response: { auth },
    error: 'permission denied',
  }),
];

const logOf = (text: string) => readAuditLog(Buffer.from(text), { onEvent: () => {} });

async function analyze(text: string): Promise<void> {
  await expectResultOrTypedError(() => all(auditAlerts(logOf(text))));
  await expectResultOrTypedError(() => whoRead(logOf(text), '*'));
  await expectResultOrTypedError(() => all(tokenEntries(vault, logOf(text), { token })));
  await expectResultOrTypedError(() => leastPolicy(logOf(text), { role: 'app', policy: 'app' }));
}

/** Returns copies of a value, in each of which one field at any depth has another type. */
function withWrongTypes(value: unknown): unknown[] {
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([name, inner]) =>
    [null, 5, true, 'a', {}, [null], ...withWrongTypes(inner)].map(wrong =>
      Object.assign(structuredClone(value), { [name]: wrong }),
    ),
  );
}

it('each analysis of a mutated audit log returns a result or throws a typed error', async () => {
  const lines = entries.map(entry => `${JSON.stringify(entry)}\n`);
  const samples = [
    lines.join(''),
    lines.map(line => `2026-01-01T00:00:00Z stdout F ${line}`).join(''),
    lines.map(log => JSON.stringify({ log, stream: 'stdout' })).join('\n'),
    JSON.stringify({ events: lines.map(message => ({ message })) }, null, 2),
  ];
  await fc.assert(fc.property(mutationsOf(samples), analyze), { numRuns: 200 });
});

it('each analysis returns a result or throws a typed error if any field of an entry has another type', async () => {
  for (const entry of entries.flatMap(withWrongTypes)) await analyze(JSON.stringify(entry));
});

it('leastPolicy names the entry whose policies are no list, but only if it needs them', async () => {
  const text = JSON.stringify({ ...allowed, auth: { policy_results, policies: {} } });
  await expect(leastPolicy(logOf(text), { policy: 'app' })).rejects.toThrow(
    `"auth.policies" of the entry at ${allowed.time} is not a list`,
  );
  expect(await leastPolicy(logOf(text))).toContain('secret/a');
});

it('auditAlerts and tokenEntries report a request whose data is deeply nested', async () => {
  const text = JSON.stringify(allowed).replace('"value"', '['.repeat(50_000) + ']'.repeat(50_000));
  expect((await all(auditAlerts(logOf(text)))).length).toBe(1);
  expect((await all(tokenEntries(vault, logOf(text), { token }))).length).toBe(1);
});
