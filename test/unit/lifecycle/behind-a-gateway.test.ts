/** A gateway that blocks a request that a procedure adds by itself does not fail the procedure. */

import { expect, it } from 'vitest';
import { certificate, pki } from '../../../src/engines/index.ts';
import type { Transport, TransportRequest } from '../../../src/http/transport.ts';
import { bootstrapCluster, openSnapshot, recoverSecrets } from '../../../src/lifecycle/index.ts';
import { withRootToken } from '../../../src/seal/index.ts';
import { moveFolder } from '../../../src/secrets/index.ts';
import type { FakeFlavor } from '../../../src/testing/index.ts';
import { unsealedCluster } from '../../support/fake-cluster.ts';
import { allowWarnings } from '../../support/process-warnings.ts';
import { responseOf } from '../../support/response-of.ts';
import { snapshotOf } from './snapshot-reader/random-tree.ts';

allowWarnings(/^pki.writeRole: .*no default issuing certificate/);

/** `vault` reaches the server through a gateway that rejects what `blocks` matches; `root` reaches it directly. */
async function behindGateway(
  blocks: (request: TransportRequest) => boolean,
  flavor: FakeFlavor = 'openbao-2.7',
) {
  const { fake, vault: root, connect, token, shares } = unsealedCluster({ seed: 7, flavor, nodes: 1 });
  const blocked: string[] = [];
  const transport: Transport = async request => {
    if (!blocks(request)) return await fake.transport(request);
    blocked.push(request.path);
    return responseOf(403, '<h1>Forbidden</h1>');
  };
  await root.sys.mounts.enable('secret', { type: 'kv', options: { version: '2' } });
  return { root, vault: connect({ transport }), token, shares, blocked };
}

const reads = (path: string) => (request: TransportRequest) =>
  request.method === 'GET' && request.path.startsWith(`/v1/${path}`);

const base = { init: { secret_shares: 1, secret_threshold: 1 }, onKeys() {} };
const policy = 'path "secret/*" { capabilities = ["read"] }';

it.each([
  ["the token's own details (lookup-self)", 'auth/token/lookup-self'],
  ['a policy that is not in the plan', 'sys/policies/acl/other'],
  ["the server's configuration", 'sys/config/state'],
])('a dry run of bootstrapCluster succeeds if a gateway blocks reading %s', async (_, path) => {
  const { root, vault, token, blocked } = await behindGateway(reads(path));
  for (const name of ['app', 'other']) await root.sys.policies.write(name, `# old\n${policy}`);
  const plan = {
    ...base,
    policies: { app: policy },
    audit: { file: { type: 'file', options: { file_path: 'stdout' } } },
  };
  const report = await bootstrapCluster([{ id: 'node1', vault }], plan, {
    planOnly: true,
    token,
  });
  expect(report.changes).toContainEqual(expect.objectContaining({ kind: 'policy', name: 'app' }));
  expect(report.unplanned).toContainEqual({ kind: 'policy', name: 'other' });
  expect(blocked).not.toEqual([]);
});

it('bootstrapCluster writes a policy that a gateway blocks it from reading, but its dry run fails', async () => {
  const { root, vault, token } = await behindGateway(reads('sys/policies/acl/app'));
  const bootstrap = (planOnly: boolean) =>
    bootstrapCluster([{ id: 'node1', vault }], { ...base, policies: { app: policy } }, { planOnly, token });
  await expect(bootstrap(true)).rejects.toMatchObject({ code: 'PROTOCOL' });
  await bootstrap(false);
  expect((await root.sys.policies.read('app')).policy).toBe(policy);
});

it('moveFolder reports that an empty folder had nothing to move, even if a gateway blocks the reads that diagnose why it is empty', async () => {
  const { vault, blocked } = await behindGateway(({ path }) => /\/data\/old$|\/metadata\/new/.test(path));
  const report = await moveFolder(vault, {
    from: { mount: 'secret', path: 'old' },
    to: { mount: 'secret', path: 'new' },
  });
  expect(report.nextSteps).toEqual([expect.stringContaining('nothing was done')]);
  expect(new Set(blocked.map(path => path.split('/')[3]))).toEqual(new Set(['data', 'metadata']));
});

it("recoverSecrets succeeds if a gateway blocks reading the KV engine's config endpoint", async () => {
  const { root, vault, shares, blocked } = await behindGateway(reads('secret/config'));
  await root.kv('secret').write('app', { colour: 'blue' });
  const backup = await openSnapshot(await snapshotOf(root), { shares });
  await root.kv('secret').deleteMetadata('app');
  await recoverSecrets(vault, backup, { mount: 'secret', path: 'app' });
  expect((await root.kv('secret').get('app')).data).toEqual({ colour: 'blue' });
  expect(blocked).not.toEqual([]);
});

it('withRootToken generates a root token through sys/generate-root if a gateway blocks sys/generate-root-token', async () => {
  const { vault, shares, blocked } = await behindGateway(
    ({ path }) => path.includes('generate-root-token'),
    'vault-1.21',
  );
  const policies = await withRootToken(
    vault,
    shares,
    async root => (await root.auth.token.lookupSelf()).policies,
  );
  expect([policies, blocked.length > 0]).toEqual([['root'], true]);
});

it('withRootToken throws PROTOCOL if a gateway blocks every generate-root route', async () => {
  const { vault, shares } = await behindGateway(({ path }) => path.includes('generate-root'));
  await expect(withRootToken(vault, shares, async () => {})).rejects.toMatchObject({ code: 'PROTOCOL' });
});

it('certificate() falls back to a shorter ttl to stay within the lifetime of the CA if a gateway blocks requests with not_after', async () => {
  const { root, vault, blocked } = await behindGateway(({ body }) => String(body).includes('not_after'));
  await root.sys.mounts.enable('pki', { type: 'pki' });
  await pki(root).writeRole('web', { key_type: 'ec', ttl: '1h' });
  await pki(root).generateRoot({ common_name: 'Root', key_type: 'ec', ttl: '30m' });
  await using tls = await certificate(vault, { role: 'web', request: { common_name: 'localhost' } });
  expect([
    Math.round((Number(tls.current.expiresAt) - vault.clock.nowMs()) / 60_000),
    blocked.length,
  ]).toEqual([27, 1]);
});
