import { expect, it, vi } from 'vitest';
import { bootstrapCluster, initCluster } from '../../../../src/lifecycle/index.ts';
import { failure } from '../../../support/failure.ts';
import { captureWarnings } from '../../../support/process-warnings.ts';
import { emptyServers, init, runningServers, storeOf } from './servers.ts';

const keyStore = storeOf(undefined);
const pending = Promise.resolve(() => {});

it.each<[string, object, unknown]>([
  ['keyStore', {}, { keyStore }],
  ['keyFile', {}, { keyFile: 'keys.json' }],
  ['onKey', {}, { onKey() {} }],
  ['request.keyStore', { keyStore }, {}],
  ['request.onKeys', { onKeys() {} }, {}],
  ['onKeys', {}, { onKeys: pending }],
  ['onKeys', {}, { onKeys: keyStore }],
  ['onKeys', {}, { onKeys: false }],
  ['options', {}, () => {}],
  ['options', {}, keyStore],
  ['pgp_keys', {}, { onKeys() {}, pgp_keys: ['a'] }],
])('initCluster rejects a wrong %s before any request (%#)', async (where, request, options) => {
  const { nodes, sent } = emptyServers();
  const error = await failure(initCluster(nodes[0]!, { ...init, ...request }, options as never));
  expect(error).toMatchObject({ code: 'INVALID_INPUT', where });
  expect(sent).toEqual([]);
});

it('initCluster without onKeys returns the keys', async () => {
  expect((await initCluster(emptyServers().nodes[0]!, init, {} as never)).keys).toHaveLength(3);
});

it.each<[string, object]>([
  ['plan.revoke_root_token', { revoke_root_token: false }],
  ['init.revokeRootToken', { init: { ...init, revokeRootToken: false } }],
  ['init.pgpKeys', { init: { ...init, pgpKeys: ['a', 'b', 'c'] } }],
  ['plan.pgp_keys', { pgp_keys: ['a', 'b', 'c'] }],
  ['keyStore', { onKeys: undefined, keyStore: null }],
  ['keyStore', { keyStore: { ...keyStore, save: undefined } }],
  ['plan.deliver', { deliver: pending }],
  ['appRoles.approle.app.secretIdTtl', { appRoles: { approle: { app: { secretIdTtl: '1h' } } } }],
  ['appRoles.approle.app.max_ttl', { appRoles: { approle: { app: { max_ttl: '1h' } } } }],
  ['appRoles.app.token_policies', { appRoles: { app: { token_policies: ['app'] } } }],
  ['plan.join.tls', { join: { tls: { leader_ca_cert: 'a' } } }],
  ['mounts.secret', { mounts: { secret: 'kv-v2' } }],
  ['policies', { policies: Promise.resolve({}) }],
])('bootstrapCluster rejects a wrong %s before init (%#)', async (where, plan) => {
  const { nodes, run } = emptyServers();
  expect(await failure(run(plan))).toMatchObject({ code: 'INVALID_INPUT', where });
  expect(await nodes[0]!.vault.sys.initialized()).toBe(false);
});

it('bootstrapCluster rejects revoke_root_token: false among its options', async () => {
  const running = bootstrapCluster(emptyServers().nodes, { init, onKeys() {} }, {
    revoke_root_token: false,
  } as never);
  expect(await failure(running)).toMatchObject({ where: 'revoke_root_token' });
});

it('bootstrapCluster keeps the root token if configure changes the plan to say so', async () => {
  const { nodes } = emptyServers();
  const tokens = { root: '', admin: '' };
  const plan: Parameters<typeof bootstrapCluster>[1] = {
    init,
    onKeys: keys => void Object.assign(tokens, { root: keys.root_token }),
    policies: { admin: 'path "*" { capabilities = ["create", "read", "update", "delete", "list", "sudo"] }' },
    async configure(root) {
      tokens.admin = (await root.auth.token.create({ policies: ['admin'] }, { orphan: true })).client_token;
      Object.assign(plan, { revokeRootToken: false });
    },
    admin: async vault => vault.withToken(tokens.admin),
  };
  await bootstrapCluster(nodes, plan);
  expect((await nodes[0]!.vault.withToken(tokens.root).auth.token.lookupSelf()).policies).toEqual(['root']);
});

it('bootstrapCluster needs no place for the keys of a cluster that exists', async () => {
  const plan = { onKeys: undefined, keyStore: null, mounts: false, policies: [] };
  expect((await runningServers().run(plan as never)).initialized).toBe(false);
});

it.each<[string, object]>([
  ['storedShares', { init: { ...init, storedShares: 0 } }],
  ['minQuorum', { autopilot: { minQuorum: 3, max_trailing_logs: 500 } }],
  ['sealWrap', { mounts: { secret: { type: 'kv', sealWrap: true } } }],
  ['tokenType', { appRoles: { approle: { app: { tokenType: 'batch' } } } }],
])('bootstrapCluster warns once of the field %s, before any request', async (name, plan) => {
  const warnings = captureWarnings();
  const running = emptyServers({ nodes: 2 }).run(plan);
  expect(warnings).toHaveLength(1);
  await running;
  expect(warnings).toEqual([expect.stringContaining(name)]);
});

it.each([{ config: { maxLeaseTtl: '1h' } }, { version: 2 }])(
  'bootstrapCluster rejects a mount with %j before the init',
  async mount => {
    const running = emptyServers({ nodes: 2 }).run({
      mounts: { secret: { type: 'kv', ...(mount as object) } },
    });
    await expect(running).rejects.toMatchObject({
      code: 'INVALID_INPUT',
      where: expect.stringMatching(/^mounts\.secret\./),
    });
  },
);

it('bootstrapCluster saves once to a store that is also onKeys', async () => {
  const save = vi.fn(async () => {});
  const { name: _, ...methods } = storeOf(undefined, { save });
  const store = Object.assign(() => save(), methods);
  const plan = { init, keyStore: store, onKeys: store, revokeRootToken: false };
  await bootstrapCluster(emptyServers().nodes, plan);
  expect(save).toHaveBeenCalledOnce();
});
