import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { TokenCreateRequest } from '../../src/auth/routes.ts';
import type { VaultClient } from '../../src/client.ts';
import type { ClusterNode } from '../../src/cluster/cluster-node.ts';
import type { Transport } from '../../src/http/transport.ts';
import {
  type AppRoleCredentials,
  type BootstrapEvent,
  bootstrapCluster,
} from '../../src/lifecycle/bootstrap/bootstrap-cluster.ts';
import type { BootstrapPlan } from '../../src/lifecycle/bootstrap/bootstrap-plan.ts';
import { KeysNotHandedOverError } from '../../src/lifecycle/bootstrap/errors.ts';
import { joinNode } from '../../src/lifecycle/members/join-node.ts';
import { NotConvergedError } from '../../src/seal/errors.ts';
import { unsealNode } from '../../src/seal/unseal-node.ts';
import type { InitResult } from '../../src/sys/routes.ts';
import { failure as failureOf } from './errors.ts';
import { fact } from './facts.ts';
import { type Subject, type SubjectNode, start } from './target.ts';

function clusterNode(subject: Subject, node: SubjectNode): ClusterNode {
  return { id: node.id, vault: subject.connect({ clock: subject.clock }).withNode(node.address) };
}

const basicPlan: Omit<BootstrapPlan, 'onKeys'> = {
  init: { secret_shares: 5, secret_threshold: 3 },
  autopilot: { server_stabilization_time: '1s' },
  mounts: { secret: { type: 'kv', options: { version: '2' } } },
  policies: { app: 'path "secret/data/app" { capabilities = ["read"] }' },
  appRoles: { approle: { app: { token_policies: ['app'], token_ttl: '5m' } } },
};

const adminPolicy = 'path "*" { capabilities = ["create", "read", "update", "delete", "list", "sudo"] }';

describe('unsealNode', () => {
  let subject: Subject;
  let node: SubjectNode;
  let vault: VaultClient;
  let keys: readonly string[];
  let root: VaultClient;
  beforeAll(async () => {
    subject = await start({ storage: 'inmem' });
    node = subject.nodes[0] as SubjectNode;
    vault = subject.connect({ clock: subject.clock }).withNode(node.address);
    const initResult = await vault.sys.init({ secret_shares: 5, secret_threshold: 3 });
    keys = initResult.keys;
    root = vault.withToken(initResult.root_token);
  });
  afterAll(async () => await subject.stop());

  const share = (index: number): string => keys[index] as string;
  /** A share of another key: every byte but the x coordinate differs. */
  const wrong = (index: number): string =>
    share(index).replace(/[0-9a-f]/g, (digit, at: number) =>
      at < 64 ? (15 - Number.parseInt(digit, 16)).toString(16) : digit,
    );

  it('unseals a node, reports progress, and is idempotent', async () => {
    const seen: string[] = [];
    const status = await unsealNode(vault, keys.slice(0, 3), {
      onProgress: ({ progress, threshold, sealed }) =>
        seen.push(sealed ? `${progress}/${threshold}` : 'open'),
    });
    expect(status.sealed).toBe(false);
    expect(seen).toEqual(['1/3', '2/3', 'open']);
    expect((await unsealNode(vault, keys.slice(0, 3))).sealed).toBe(false);
  });

  it('rejects too few, duplicate or malformed shares before it sends any', async () => {
    await root.sys.seal();
    const few = await failureOf(unsealNode(vault, keys.slice(0, 2)));
    expect(few.message).toContain('shares: 2 given and 3 needed; nothing was sent');
    expect(few.message).toContain('vault.sys.unseal({ key })');
    const twice = await failureOf(unsealNode(vault, [share(0), share(1), share(0)]));
    expect(twice.message).toBe('shares[2]: is the same share as shares[0]; each counts once');
    const short = await failureOf(unsealNode(vault, [share(0), share(1), share(2).slice(2)]));
    expect(short.message).toMatch(/^shares\[2\]: has 32 bytes where shares\[0\] has 33/);
    const odd = await failureOf(unsealNode(vault, [share(0), share(1), share(2).slice(1)]));
    expect(odd.code).toBe('INVALID_INPUT');
    expect((await vault.sys.sealStatus()).progress).toBe(0);
  });

  it('throws SHARES_REJECTED if it is given only the threshold number of shares and one is wrong', async () => {
    const error = await failureOf(unsealNode(vault, [share(0), wrong(1), share(2)]));
    expect(error.code).toBe('SHARES_REJECTED');
    expect(error.message).toMatch(
      /at least one of the 3 is mistyped, from another cluster, or older than the last rekey/,
    );
    expect(await vault.sys.sealStatus()).toMatchObject({ sealed: true, progress: 0 });
  });

  it('starts over if someone else has submitted a wrong share', async () => {
    await vault.sys.unseal({ key: wrong(4) });
    expect((await unsealNode(vault, keys.slice(0, 3))).sealed).toBe(false);
    await root.sys.seal();
  });

  it('continues from a correct share that someone else has submitted', async () => {
    await vault.sys.unseal({ key: share(4) });
    expect((await unsealNode(vault, keys.slice(0, 3))).sealed).toBe(false);
    await root.sys.seal();
  });

  it('skips a wrong share if it is given more shares than the threshold', async () => {
    expect((await unsealNode(vault, [wrong(0), share(1), share(2), share(3), share(4)])).sealed).toBe(false);
  });
});

describe('on two new nodes', () => {
  let subject: Subject;
  beforeAll(async () => {
    subject = await start({ nodes: 2 });
  });
  afterAll(async () => await subject.stop());

  it('unsealNode throws NOT_INITIALIZED before init, and joinNode throws CLUSTER_MISMATCH after each node is initialized separately', async () => {
    const [first, second] = subject.nodes as [SubjectNode, SubjectNode];
    const error = await failureOf(unsealNode(subject.vault.withNode(first.address), ['00'.repeat(33)]));
    expect(error.code).toBe('NOT_INITIALIZED');

    const vault = subject.connect({ clock: subject.clock });
    const one = vault.withNode(first.address);
    const two = vault.withNode(second.address);
    const initResult = await one.sys.init({ secret_shares: 3, secret_threshold: 2 });
    await unsealNode(one, initResult.keys);
    const other = await two.sys.init({ secret_shares: 3, secret_threshold: 2 });
    await unsealNode(two, other.keys);
    await subject.eventually('both are active', async () => {
      const states = await Promise.all([one.sys.health(), two.sys.health()]);
      return states.every(health => health.state === 'active');
    });
    const mismatch = await failureOf(
      joinNode(clusterNode(subject, second), {
        member: one.withToken(initResult.root_token),
        shares: initResult.keys,
      }),
    );
    expect(mismatch.code).toBe('CLUSTER_MISMATCH');
    expect(mismatch.message).toMatch(/belongs to another cluster .* nothing was changed on it/);

    const both = await failureOf(
      bootstrapCluster(
        [first, second].map(node => clusterNode(subject, node)),
        { ...basicPlan, onKeys: () => {} },
      ),
    );
    expect(both.code).toBe('CLUSTER_MISMATCH');
  });
});

describe('bootstrapCluster', () => {
  let subject: Subject;
  let nodes: readonly ClusterNode[];
  beforeAll(async () => {
    subject = await start({ nodes: 3, audit: true });
    nodes = subject.nodes.map(node => clusterNode(subject, node));
  });
  afterAll(async () => await subject.stop());
  let keys: InitResult | undefined;

  it('calls onKeys before it unseals, and returns the keys in the error if onKeys throws', async () => {
    const broken = await failureOf(
      bootstrapCluster(nodes, {
        ...basicPlan,
        onKeys: () => {
          throw new Error('the disk is full');
        },
      }),
    );
    expect(broken).toBeInstanceOf(KeysNotHandedOverError);
    keys = (broken as KeysNotHandedOverError).takeKeys();
    expect(keys.keys).toHaveLength(5);
    expect((await nodes[0]?.vault.sys.sealStatus())?.sealed).toBe(true);
  });

  it('throws NotConvergedError that lists what is missing when it is rerun without the key shares or a token', async () => {
    const error = await failureOf(bootstrapCluster(nodes, { ...basicPlan, onKeys: () => {} }));
    expect(error).toBeInstanceOf(NotConvergedError);
    expect((error as NotConvergedError).missing).toEqual([
      `key shares: ${subject.nodes[0]?.address} is sealed. Get them from their holders or from whoever initialized it, and pass them as "shares". ` +
        'If the cluster was never used and its keys were never stored, stop this node, move its data directory aside, start it with an empty one, and run this again',
    ]);
    const tokenless = await failureOf(
      bootstrapCluster(nodes, { ...basicPlan, onKeys: () => {} }, { shares: keys?.keys ?? [] }),
    );
    expect((tokenless as NotConvergedError).missing[0]).toMatch(
      /^a token: the cluster is initialized and unsealed/,
    );
  });

  it('resumes an interrupted run, makes every node a voter, applies the plan, and honours revokeRootToken: false', async () => {
    const events: BootstrapEvent[] = [];
    let written = 0;
    const plan: BootstrapPlan = {
      ...basicPlan,
      onKeys: () => {
        throw new Error('there must be no second init');
      },
      configure: async root => {
        await root.kv('secret').write('app', { colour: 'blue' });
        written += 1;
      },
      revokeRootToken: false,
    };
    const options = {
      shares: keys?.keys ?? [],
      token: keys?.root_token ?? '',
      onEvent: (event: BootstrapEvent) => void events.push(event),
    };
    const report = await bootstrapCluster(nodes, plan, options);
    expect(report).toMatchObject({ initialized: false, rootTokenRevoked: false });
    expect(report.nodes.map(({ id, voter }) => ({ id, voter }))).toEqual(
      subject.nodes.map(({ id }) => ({ id, voter: true })),
    );
    expect(report.nodes.filter(node => node.state === 'active')).toHaveLength(1);
    expect(new Set(events.map(event => event.step))).toContain('voters');

    // A second run changes nothing and needs no shares.
    const again = await bootstrapCluster(nodes, plan, { token: options.token });
    expect(again.clusterId).toBe(report.clusterId);
    expect(written).toBe(2);
  });

  it('accepts a planned audit device that the server configuration declares, and creates an undeclared device only on Vault', async () => {
    const audit = { file: { type: 'file', options: { file_path: 'audit.log' } } };
    const plan: BootstrapPlan = { ...basicPlan, audit, onKeys: () => {}, revokeRootToken: false };
    await bootstrapCluster(nodes, plan, { token: keys?.root_token ?? '' });
    const other = {
      ...plan,
      audit: { ...audit, second: { type: 'file', options: { file_path: 'second.log' } } },
    };
    const outcome = bootstrapCluster(nodes, other, { token: keys?.root_token ?? '' });
    if (fact('apiCreatesAuditDevices') === 'allowed') {
      expect((await outcome).nodes).toHaveLength(3);
    } else {
      const error = await failureOf(outcome);
      expect((error as NotConvergedError).missing[0]).toMatch(
        /^audit device second\/: this server takes audit devices from its configuration only; add an audit "file" "second" stanza/,
      );
    }
  });

  it('does not revoke the root token if the plan has no "admin" login, and says so in nextSteps', async () => {
    const report = await bootstrapCluster(
      nodes,
      { ...basicPlan, onKeys: () => {}, configure: () => {} },
      { token: keys?.root_token ?? '' },
    );
    expect(report.rootTokenRevoked).toBe(false);
    expect(report.nextSteps).toEqual([
      expect.stringMatching(/^the root token is still valid, .* Add "admin" to the plan/),
    ]);
  });

  const credentials = new Map<string, AppRoleCredentials>();
  /** The plan of a script that is run again and again. */
  const lasting: BootstrapPlan = {
    ...basicPlan,
    mounts: { ...basicPlan.mounts, team: { type: 'kv-v2' } },
    policies: { ...basicPlan.policies, admin: adminPolicy },
    appRoles: { approle: { app: { token_policies: ['app'] }, admin: { token_policies: ['admin'] } } },
    onKeys: () => {
      throw new Error('there must be no second init');
    },
    deliver: issued => void credentials.set(issued.role, issued),
    admin: async vault => {
      const { role_id = '', secret_id = '' } = credentials.get('admin') ?? {};
      const { client_token } = await vault.auth.approle().login({ role_id, secret_id });
      return vault.withToken(client_token);
    },
  };

  it('does not revoke the root token if the "admin" login of the plan returns a root, child or underprivileged token', async () => {
    const options = { token: keys?.root_token ?? '' };
    const missingWith = async (admin: BootstrapPlan['admin']): Promise<string> => {
      const error = await failureOf(
        bootstrapCluster(nodes, { ...lasting, deliver: undefined, admin, revokeRootToken: true }, options),
      );
      return (error as NotConvergedError).missing.join('; ');
    };
    expect(await missingWith(root => root)).toContain('"admin" returned a root token');
    const policies = ['admin'];
    const withNewToken = async (root: VaultClient, request: TokenCreateRequest): Promise<VaultClient> =>
      root.withToken((await root.auth.token.create(request)).client_token);
    expect(await missingWith(root => withNewToken(root, { policies }))).toContain(
      '"admin" has a token that is the child of another one',
    );
    expect(await missingWith(root => withNewToken(root, { policies: ['root'], no_parent: true }))).toContain(
      '"admin" returned a root token',
    );
    const weak = await missingWith(root => withNewToken(root, { policies: ['app'], no_parent: true }));
    expect(weak).toContain('do not allow update on sys/policies/acl/any');
    expect(weak).toContain('do not allow update, sudo on sys/auth/any');
    const { policies: own } = await nodes[0]!.vault.withToken(options.token).auth.token.lookupSelf();
    expect(own).toEqual(['root']);
  });

  it('unseals a cluster after a power loss, and revokes the root token once the "admin" login of the plan is verified', async () => {
    for (const node of subject.nodes) await node.kill();
    for (const node of subject.nodes) await node.start();
    const options = { shares: keys?.keys ?? [], token: keys?.root_token ?? '' };
    const report = await bootstrapCluster(nodes, { ...lasting, revokeRootToken: true }, options);
    expect(report).toMatchObject({ initialized: false, rootTokenRevoked: true, nextSteps: [] });
    const dead = await failureOf(subject.vault.withToken(options.token).auth.token.lookupSelf());
    expect(dead.code).toBe('PERMISSION_DENIED');
    const { role_id = '', secret_id = '' } = credentials.get('app') ?? {};
    const login = await subject.vault.auth.approle().login({ role_id, secret_id });
    const read = await subject.vault.withToken(login.client_token).kv('secret').read('app');
    expect(read.data).toEqual({ colour: 'blue' });
  });

  it('uses the "admin" login when rerun after the root token is revoked, and does not deliver AppRole credentials again', async () => {
    const before = credentials.get('app');
    const options = { shares: keys?.keys ?? [], token: keys?.root_token ?? '' };
    const report = await bootstrapCluster([...nodes].reverse(), lasting, options);
    expect(report).toMatchObject({ initialized: false, rootTokenRevoked: true, nextSteps: [] });
    expect(report.nodes.map(node => node.id)).toEqual(nodes.map(node => node.id).reverse());
    expect(credentials.get('app')).toBe(before);
  });

  it('fails when given a revoked root token, and the error says that an earlier run may have revoked it', async () => {
    const options = { shares: keys?.keys ?? [], token: keys?.root_token ?? '' };
    const error = await failureOf(bootstrapCluster(nodes, { ...basicPlan, onKeys: () => {} }, options));
    expect((error as NotConvergedError).missing).toEqual([
      expect.stringMatching(/^a valid token: .* an earlier run revoked it as its last step/),
    ]);
  });

  it('throws SEALED at once if all nodes are sealed and no shares are passed', async () => {
    for (const node of subject.nodes) await node.kill();
    for (const node of subject.nodes) await node.start();
    const error = await failureOf(bootstrapCluster(nodes, { ...lasting, onKeys: () => {} }));
    expect(error.code).toBe('SEALED');
    expect(error.message).toContain('pass them as "shares"');
    const [first, second] = nodes as [ClusterNode, ClusterNode];
    const joining = joinNode(second, { member: first.vault.withToken('s.any'), shares: keys?.keys ?? [] });
    const unjoined = await failureOf(joining);
    expect(unjoined.code).toBe('SEALED');
    expect(unjoined.message).toContain('Unseal the cluster');
  });
});

describe('an init whose response is lost', () => {
  it('throws INIT_RESULT_LOST and is not retried', async () => {
    const subject = await start({ nodes: 1 });
    try {
      let inits = 0;
      const [node] = subject.nodes as [SubjectNode];
      const cut = subject.connect({
        address: node.address,
        clock: subject.clock,
        transport: cutAfterInit(subject, () => inits++),
      });
      const error = await failureOf(
        bootstrapCluster([{ id: node.id, vault: cut }], { ...basicPlan, onKeys: () => {} }),
      );
      expect(error.code).toBe('INIT_RESULT_LOST');
      expect(error.message).toMatch(
        /It is sealed\. Make sure that nobody else initialized it .* stop it, move its data directory aside, start it with an empty one/,
      );
      expect(inits).toBe(1);
      await node.wipe();
      expect(await subject.vault.sys.initialized()).toBe(false);
    } finally {
      await subject.stop();
    }
  });
});

/** Lets the server do its work and then breaks the connection. */
function cutAfterInit(subject: Subject, onInit: () => void): Transport {
  return async request => {
    const response = await subject.transport(request);
    if (request.path !== '/v1/sys/init' || request.method !== 'PUT') return response;
    onInit();
    await response.text();
    throw Object.assign(new Error('socket hang up'), { code: 'ECONNRESET' });
  };
}
