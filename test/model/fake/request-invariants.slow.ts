import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { FakeFlavor } from '../../../src/testing/index.ts';
import type { Step } from '../../fidelity/scenario.ts';
import { anyStep } from '../fuzz/operations.ts';
import { flavors, ServerUnderTest } from './server-under-test.ts';
import { trials } from './trials.ts';

// The root token is needed until the end.
const kept = anyStep.filter(step => step.as !== undefined || !step.do.endsWith('auth/token/revoke-self'));
const steps = fc.array(kept, { minLength: 5, maxLength: 40, size: 'max' });

describe.each(flavors)('random requests to a fake %s', flavor => {
  it('are audited with their responses, and sys/audit-hash confirms the hashes', async () => {
    await fc.assert(
      fc.property(steps, async drawn => {
        const server = new ServerUnderTest(flavor);
        await server.enableAudit();
        await server.prepare();
        for (const step of drawn) await checkAudited(server, step);
      }),
      { numRuns: trials(15) },
    );
  });

  it('get the same responses for the same seed, byte for byte', async () => {
    await fc.assert(
      fc.property(steps, fc.nat(), async (drawn, seed) => {
        const [first, again] = [await transcript(flavor, seed, drawn), await transcript(flavor, seed, drawn)];
        expect(again).toEqual(first);
      }),
      { numRuns: trials(15) },
    );
  });

  it('leave a state in which LIST and GET with list=true return the same keys', async () => {
    await fc.assert(
      fc.property(steps, async drawn => {
        const server = new ServerUnderTest(flavor);
        await server.prepare();
        for (const step of drawn) await server.runStep(step);
        for (const path of listable) {
          const [list, get] = [
            await server.request('LIST', path),
            await server.request('GET', `${path}?list=true`),
          ];
          const plain = ({ text }: { text: string }): string => text.replace(/"request_id":"[^"]*"/, '');
          expect([path, get.status, plain(get)]).toEqual([path, list.status, plain(list)]);
        }
      }),
      { numRuns: trials(15) },
    );
  });

  it('that follow a snapshot are undone exactly by restoring it', async () => {
    await fc.assert(
      fc.property(steps, steps, async (before, after) => {
        const server = new ServerUnderTest(flavor, { raft: true });
        await server.prepare();
        for (const step of before) await server.runStep(step);
        // Short-lived tokens and leases must expire before the snapshot, not during the restore.
        server.fake.clock.advance('10s');
        const archive = await snapshotOf(server);
        const state = server.fake.inspect.storage();
        for (const step of after) await server.runStep(step);
        await restore(server, archive);
        expect(server.fake.inspect.storage()).toEqual(state);
      }),
      { numRuns: trials(10) },
    );
  });

  it('get 503 while it is sealed, except invalid ones, which get the same 400 as when it is unsealed', async () => {
    const server = new ServerUnderTest(flavor);
    const unsealed = new ServerUnderTest(flavor);
    for (const each of [server, unsealed]) await each.prepare();
    await server.request('PUT', 'sys/seal');
    await fc.assert(
      fc.property(anyStep, async step => {
        const response = await server.runStep(step);
        const sealed = step.do.startsWith('HEAD') ? '' : '{"errors":["Vault is sealed"]}\n';
        const observed = [response?.status, response?.text];
        if (response?.status === 503) expect(observed).toEqual([503, sealed]);
        else {
          expect(response?.status).toBe(400);
          const rejected = await unsealed.runStep(step);
          expect(observed).toEqual([rejected?.status, rejected?.text]);
        }
      }),
      { numRuns: trials(200) },
    );
    const responses = await Promise.all(
      ['sys/seal-status', 'sys/init', 'sys/health'].map(path => server.request('GET', path, { token: '' })),
    );
    expect(responses.map(({ status }) => status)).toEqual([200, 200, 503]);
  });
});

const listable = [
  'k1/',
  'k1/d/',
  'secret/metadata/',
  'k2/metadata/d/',
  'auth/approle/role',
  'auth/approle/role/r1/secret-id',
  'auth/userpass/users',
  'auth/token/roles',
  'auth/token/accessors',
  'sys/policies/acl',
  'sys/policy',
  'cubbyhole/',
  'sys/leases/lookup/auth',
  'sys/mounts',
];

function textOf(state: unknown): string {
  return JSON.stringify(state, (_key, value) => (typeof value === 'bigint' ? `${value}n` : value));
}

async function checkAudited(server: ServerUnderTest, step: Step): Promise<void> {
  const { audit, inspect } = server.fake;
  const token = server.tokenOf(step);
  audit.clear();
  const before = textOf(inspect.storage());
  const response = await server.runStep(step);
  const entries = audit.entries() as unknown as readonly AuditEntry[];
  const changed = textOf(inspect.storage()) !== before;
  const about = JSON.stringify(step);
  const types = entries.map(entry => entry.type).join();
  if (response === undefined) {
    // The fake threw on this request, perhaps after it was logged.
    expect([changed, ['', 'request'].includes(types)], about).toEqual([false, true]);
    return;
  }
  expect(['', 'request,response'], about).toContain(types);
  if (entries[0] === undefined) {
    // A request that is rejected before it is routed is not logged, and changes nothing.
    expect([changed, response.status >= 400], about).toEqual([false, true]);
    return;
  }
  const [requestEntry, responseEntry] = entries as [AuditEntry, AuditEntry];
  expect(responseEntry.request.id, about).toBe(requestEntry.request.id);
  const body = response.text.startsWith('{') ? (JSON.parse(response.text) as Body) : {};
  // An unwrapped response has the ID of the request that was wrapped.
  if (body.request_id && !step.do.endsWith('sys/wrapping/unwrap'))
    expect(requestEntry.request.id, about).toBe(body.request_id);
  const hash = await server.request('POST', 'sys/audit-hash/file', { body: { input: token } });
  // Vault's long tokens are logged under the hash of the inner token.
  if (token !== '' && token.length < 40)
    expect(requestEntry.request.client_token, about).toBe(hash.body.data?.['hash']);
  if (!body.auth || body.auth.client_token.length > 40) return;
  const issuedHash = await server.request('POST', 'sys/audit-hash/file', {
    body: { input: body.auth.client_token },
  });
  expect(responseEntry.response?.auth?.client_token ?? issuedHash.body.data?.['hash'], about).toBe(
    issuedHash.body.data?.['hash'],
  );
}

interface Body {
  readonly request_id?: string;
  readonly auth?: { readonly client_token: string } | null;
}

interface AuditEntry {
  readonly type: 'request' | 'response';
  readonly request: { readonly id: string; readonly client_token?: string };
  readonly response?: { readonly auth?: { readonly client_token?: string } };
}

async function transcript(flavor: FakeFlavor, seed: number, drawn: readonly Step[]): Promise<string[]> {
  const server = new ServerUnderTest(flavor, { seed });
  await server.enableAudit();
  await server.prepare();
  const observed: string[] = [];
  for (const step of drawn) {
    const response = await server.runStep(step);
    observed.push(`${step.do} ${response?.status} ${response?.text}`);
  }
  return [...observed, ...server.fake.audit.lines()];
}

async function snapshotOf(server: ServerUnderTest): Promise<Uint8Array> {
  const response = await server.fake.transport({
    origin: 'http://127.0.0.1:8200',
    method: 'GET',
    path: '/v1/sys/storage/raft/snapshot',
    headers: { 'X-Vault-Token': server.rootToken },
  });
  const parts: Uint8Array[] = [];
  for await (const part of response.stream()) parts.push(part);
  return Buffer.concat(parts);
}

async function restore(server: ServerUnderTest, archive: Uint8Array): Promise<void> {
  const response = await server.fake.transport({
    origin: 'http://127.0.0.1:8200',
    method: 'POST',
    path: '/v1/sys/storage/raft/snapshot',
    headers: { 'X-Vault-Token': server.rootToken },
    body: archive,
  });
  expect(response.status).toBe(204);
  server.fake.clock.advance('6s');
}
