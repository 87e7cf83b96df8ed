import { randomUUID } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import {
  bootstrapCluster,
  type KeyStore,
  rekeyCluster,
  storedShares,
  unsealNode,
} from '../../../src/lifecycle/index.ts';
import { keyFile, kubernetesKeyStore } from '../../../src/node/keys/index.ts';
import { startCluster, waitUntil } from '../../servers/index.ts';
import { type Kubernetes, startKubernetes } from '../../servers/start-kubernetes.ts';
import { describeOnServers } from '../../servers/vitest/index.ts';
import { keyStoreSuite, keysOf } from '../../unit/node/keys/kubernetes/suite.ts';
import { runProgram } from '../../unit/node/keys/manual-program.ts';

let kubernetes: Kubernetes;
beforeAll(async () => {
  kubernetes = await startKubernetes();
}, 600_000);
afterAll(() => kubernetes?.stop());

const rbac = '/apis/rbac.authorization.k8s.io/v1';
const post = async (path: string, body: object | string) =>
  JSON.parse(await kubernetes.admin('POST', path, body));

/** A role binding takes a moment to take effect. */
async function untilAllowed(user: string, namespace: string, verb = 'create'): Promise<void> {
  const spec = { user, resourceAttributes: { namespace, verb, resource: 'secrets' } };
  await waitUntil(
    'the role binding takes effect',
    async () => (await post('/apis/authorization.k8s.io/v1/subjectaccessreviews', { spec })).status.allowed,
  );
}

async function newNamespace(namespace: string = randomUUID()) {
  await post('/api/v1/namespaces', { metadata: { name: namespace } });
  const [core, roles] = [`/api/v1/namespaces/${namespace}`, `${rbac}/namespaces/${namespace}`];
  const tokenOf = async (name: string, verb?: string): Promise<string> => {
    await untilAllowed(`system:serviceaccount:${namespace}:${name}`, namespace, verb);
    return (await post(`${core}/serviceaccounts/${name}/token`, {})).status.token;
  };
  return {
    core,
    roles,
    tokenOf,
    create: (data: object) => post(`${core}/secrets`, { metadata: { name: 'keys' }, data }),
    async allowing(...verbs: string[]) {
      const name = randomUUID();
      const metadata = { name };
      await post(`${core}/serviceaccounts`, { metadata });
      await post(`${roles}/roles`, { metadata, rules: [{ apiGroups: [''], resources: ['secrets'], verbs }] });
      await post(`${roles}/rolebindings`, {
        metadata,
        roleRef: { kind: 'Role', name },
        subjects: [{ kind: 'ServiceAccount', name }],
      });
      const { address, authority } = kubernetes;
      return { address, namespace, tls: { ca: authority.caPem }, token: await tokenOf(name, verbs[0]) };
    },
  };
}

keyStoreSuite(newNamespace);

it('kubernetesKeyStore logs in with a client certificate, and prepare() reports a missing namespace', async () => {
  await post(`${rbac}/clusterrolebindings`, {
    metadata: { name: 'alice' },
    roleRef: { kind: 'ClusterRole', name: 'cluster-admin' },
    subjects: [{ kind: 'User', name: 'alice' }],
  });
  await untilAllowed('alice', 'mistyped');
  const { address, authority } = kubernetes;
  const { certificatePem: cert, keyPem: key } = authority.issue({ commonName: 'alice' });
  const store = kubernetesKeyStore('keys', {
    address,
    namespace: 'mistyped',
    tls: { ca: authority.caPem, cert, key },
  });
  await expect(store.prepare()).rejects.toThrow('namespaces "mistyped" not found');
});

it('kubernetesKeyStore creates an immutable Secret without an owner, which an admin can delete', async () => {
  const { core, allowing } = await newNamespace();
  const store = kubernetesKeyStore('keys', await allowing('get', 'create'));
  await store.save(keysOf(1));
  const secret = JSON.parse(await kubernetes.admin('GET', `${core}/secrets/keys`));
  expect(secret.metadata.ownerReferences).toBeUndefined();
  await expect(kubernetes.admin('PUT', `${core}/secrets/keys`, { ...secret, data: {} })).rejects.toThrow(
    'immutable',
  );
  const mounted = join(kubernetes.folder, 'keys.json');
  writeFileSync(mounted, secret.data['keys.json'], 'base64');
  expect(await (await keyFile(mounted)).load()).toEqual(keysOf(1));
  await kubernetes.admin('DELETE', `${core}/secrets/keys`);
  expect(await store.load()).toBeUndefined();
});

it("the Job of the Kubernetes guide is valid, and its account may do what the guide's programs do", async () => {
  const namespace = randomUUID();
  const { core, roles } = await newNamespace(namespace);
  const manifest = new URL('../../../examples/recipes/kubernetes-job.yaml', import.meta.url);
  const documents = readFileSync(manifest, 'utf8').split('---\n');
  const create = (path: string) => post(`${path}?fieldValidation=Strict`, documents.shift() ?? '');
  for (const path of [`${core}/serviceaccounts`, `${roles}/roles`, `${roles}/rolebindings`])
    await create(path);
  const job = await create(`/apis/batch/v1/namespaces/${namespace}/jobs`);
  const user = `system:serviceaccount:${namespace}:${job.spec.template.spec.serviceAccountName}`;
  await untilAllowed(user, namespace);
  for (const [group, resource, verbs] of [
    ['', 'secrets', ['get', 'patch']],
    // `kubectl delete` watches a pod until it is gone.
    ['', 'pods', ['delete', 'get', 'list', 'watch']],
    ['', 'persistentvolumeclaims', ['delete']],
    ['apps', 'statefulsets', ['get']],
  ] as const) {
    for (const verb of verbs) {
      const spec = { user, resourceAttributes: { namespace, group, resource, verb } };
      const { status } = await post('/apis/authorization.k8s.io/v1/subjectaccessreviews', { spec });
      expect(status.allowed, `${verb} ${resource}`).toBe(true);
    }
  }
});

describeOnServers('a cluster whose unseal keys are in a Kubernetes Secret', flavor => {
  it("can be bootstrapped with the manual's RBAC role and program, then rekeyed and unsealed", {
    timeout: 600_000,
  }, async () => {
    const { core, roles, tokenOf, allowing } = await newNamespace();
    const rbac = new URL('../../../examples/recipes/key-store-rbac.yaml', import.meta.url);
    const [account = '', role = '', binding = ''] = readFileSync(rbac, 'utf8').split('---\n');
    await post(`${core}/serviceaccounts`, account);
    await post(`${roles}/roles`, role);
    await post(`${roles}/rolebindings`, binding);
    const blind = await allowing('create');
    const pod = { serviceAccountFolder: kubernetes.folder };
    writeFileSync(join(kubernetes.folder, 'token'), await tokenOf('vault-keys'));
    writeFileSync(join(kubernetes.folder, 'namespace'), blind.namespace);
    vi.stubEnv('KUBERNETES_SERVICE_HOST', '127.0.0.1');
    vi.stubEnv('KUBERNETES_SERVICE_PORT', new URL(kubernetes.address).port);
    onTestFinished(() => void vi.unstubAllEnvs());

    await using cluster = await startCluster({ flavor: flavor.id });
    const vault = new VaultClient({ address: cluster.first.address });
    const nodes = [{ id: 'node1', vault }];
    const plan = { init: { secret_shares: 3, secret_threshold: 2 } };
    const bootstrap = (keyStore: KeyStore) => bootstrapCluster(nodes, { ...plan, keyStore });
    await expect(bootstrap(kubernetesKeyStore('vault-keys-1', blind))).rejects.toThrow('403');
    expect((await vault.sys.sealStatus()).initialized).toBe(false);

    const inPod = (name: string): KeyStore => kubernetesKeyStore(name, pod);
    const run = () => runProgram('kubernetesKeyStore(', { nodes, plan, kubernetesKeyStore: inPod });
    await run();
    await cluster.first.restart();
    await run();
    expect((await vault.sys.sealStatus()).sealed).toBe(false);

    const [first, keyStore] = [inPod('vault-keys-1'), inPod('vault-keys-2')];
    const root = vault.withToken((await first.load())?.root_token ?? '');
    const { valid, mark } = await rekeyCluster(root, {
      backup: false,
      ...plan.init,
      shares: storedShares(first),
      keyStore,
    });
    expect([valid, await keyStore.loadMark?.()]).toEqual(['new', mark]);
    expect((await bootstrap(first)).nextSteps?.join()).toContain('vault-keys-1 is outdated');
    await cluster.first.restart();
    expect((await unsealNode(vault, storedShares(keyStore))).sealed).toBe(false);
  });
});
