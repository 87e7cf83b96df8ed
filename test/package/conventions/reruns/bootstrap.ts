import { expect } from 'vitest';
import {
  type BootstrapPlan,
  bootstrapCluster,
  type KeysNotHandedOverError,
} from '../../../../src/lifecycle/index.ts';
import { briefly, type Operator, type Row, type Site, scheme } from './site.ts';

const recovery = { recovery_shares: 3, recovery_threshold: 2 };
const mounts = { added: { type: 'kv' } };

function onRunningCluster(site: Site, plan: Partial<BootstrapPlan> = {}, nodes = site.nodes): Operator {
  const { token, shares } = site;
  return {
    run: () => bootstrapCluster(nodes, { init: scheme, onKeys() {}, ...plan }, { ...briefly, token, shares }),
  };
}

/** The cluster's keys are those that are in the store after a last run without the cause. */
function onNewCluster(site: Site, init: BootstrapPlan['init'] = scheme): Operator {
  const keyStore = site.addStore();
  const run = () => bootstrapCluster(site.nodes, { init, keyStore }, briefly);
  return {
    run,
    follow: said => said.includes('data directory aside') && site.fake.wipe('node1'),
    async finish() {
      await run();
      const { keys = [], recovery_keys, root_token } = keyStore.keys!;
      site.shares = keys.length > 0 ? keys : recovery_keys!;
      site.token = root_token;
    },
  };
}

function killedAfterInit(site: Site, init: BootstrapPlan['init']): Operator {
  const operator = onNewCluster(site, init);
  return {
    ...operator,
    run: isRerun =>
      site
        .direct('node1')
        .sys.init(init)
        .then(() => operator.run(isRerun)),
  };
}

export const bootstrapRows: readonly Row[] = [
  {
    advice: 'stop it, move its data directory aside',
    cause: 'the response to each init is lost',
    isNew: true,
    arrange(site) {
      site.fake.faults.on({ method: 'PUT', path: 'sys/init' }).reset('after-commit');
      return onNewCluster(site);
    },
  },
  {
    advice: 'its keys were never stored',
    cause: 'each bootstrap is killed before it stores the unseal shares',
    isNew: true,
    arrange: site => killedAfterInit(site, scheme),
  },
  {
    advice: 'Only if the first run was killed',
    cause: 'each bootstrap is killed before it stores the recovery shares',
    isNew: true,
    fake: { seal: { type: 'transit' } },
    arrange: site => killedAfterInit(site, recovery),
  },
  {
    advice: 'Let that run finish',
    cause: 'someone else has initialized the cluster at the same moment',
    isNew: true,
    arrange(site) {
      site.intercept(/^P.*sys\/init/, async (id, send) => {
        ({ keys: site.shares, root_token: site.token } = await site.direct(id).sys.init(scheme));
        return await send();
      });
      return { run: isRerun => (isRerun ? onRunningCluster(site) : onNewCluster(site)).run(isRerun) };
    },
  },
  {
    advice: 'Keep takeKeys().root_token',
    cause: 'a mount fails in a bootstrap whose store keeps no root token',
    isNew: true,
    arrange(site) {
      site.fake.faults.on({ method: 'POST', path: 'sys/mounts/added' }).respond(400);
      const keyStore = Object.assign(site.addStore(), { keepsRootToken: false });
      const plan = { init: scheme, keyStore, mounts, admin: async () => site.vault };
      return {
        run: isRerun =>
          bootstrapCluster(site.nodes, plan, { token: site.token }).catch((error: KeysNotHandedOverError) => {
            if (!isRerun) site.token = error.takeKeys()?.root_token;
            throw error;
          }),
      };
    },
  },
  {
    advice: 'run this again… when the cause is fixed',
    cause: 'a connection of a bootstrap breaks',
    arrange(site) {
      site.fake.faults.on({ path: 'sys/policies/acl/app' }).reset('after-commit');
      return onRunningCluster(site, { mounts, policies: { app: 'path "a" { capabilities = ["read"] }' } });
    },
  },
  {
    advice: 'run this again for another one',
    cause: 'a delivered secret ID cannot be registered',
    arrange(site) {
      const errors = ['local node not active but active cluster node not found'];
      site.fake.faults.on({ path: /custom-secret-id/ }).respond(500, { errors });
      let delivered = { role_id: '', secret_id: '' };
      const { run } = onRunningCluster(site, {
        appRoles: { approle: { app: {} } },
        deliver({ role_id, secret_id }) {
          delivered = { role_id, secret_id };
        },
      });
      return {
        run,
        async finish() {
          await run(true);
          expect(await site.vault.auth.approle().login(delivered)).toHaveProperty('client_token');
        },
      };
    },
  },
  {
    advice: 'Pass the node_id of each server',
    cause: 'a bootstrap has the wrong ID for the leader',
    arrange: site =>
      onRunningCluster(site, {}, [{ ...site.node('node1'), id: 'other' }, ...site.nodes.slice(1)]),
  },
  {
    advice: 'Give both the same storage',
    cause: 'a node does not share the storage of the others',
    arrange(site) {
      site.addSpare();
      site.rewrite(/seal-status/, () => ({ storage_type: 'consul' }));
      return onRunningCluster(site);
    },
  },
  {
    advice: 'Add "admin" to the plan',
    cause: 'nobody but the root token can administer the cluster',
    async arrange(site) {
      const { client_token } = await site.vault.auth.token.create({ policies: ['default'], no_parent: true });
      const admin = async () => site.vault.withToken(client_token);
      return { run: isRerun => onRunningCluster(site, isRerun ? { admin } : {}).run(isRerun) };
    },
  },
];
