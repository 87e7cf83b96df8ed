// @module-tag heavy

import { describe, expect, it } from 'vitest';
import { VaultClient } from '../../../../src/client.ts';
import type { Transport } from '../../../../src/http/transport.ts';
import {
  type BootstrapEvent,
  type BootstrapOptions,
  bootstrapCluster,
} from '../../../../src/lifecycle/index.ts';
import { failure } from '../../../support/failure.ts';
import { responseOf } from '../../../support/response-of.ts';
import { emptyServers, init, runningServers, type Servers } from './servers.ts';

type Progress = Parameters<NonNullable<BootstrapOptions['onProgress']>>[0];

function progressLog(): { onProgress(progress: Progress): void; waitsIn(): unknown[] } {
  const steps = new Set<unknown>();
  return { onProgress: ({ step, detail }) => void (detail && steps.add(step)), waitsIn: () => [...steps] };
}

/** Bootstraps node1 alone, and returns what a run with a further node needs. */
async function withFirstNode({ nodes }: Servers): Promise<{ shares: string[]; token: string }> {
  const keys = { shares: [] as string[], token: '' };
  await bootstrapCluster(nodes.slice(0, 1), {
    init,
    onKeys: ({ keys: shares, root_token: token }) => void Object.assign(keys, { shares, token }),
  });
  return keys;
}

it('onProgress names each step before its work begins', async () => {
  const { run, sent } = runningServers();
  const writesAt: Record<string, string[]> = {};
  const onProgress = ({ step }: Progress): void => {
    writesAt[String(step)] = sent.filter(({ method }) => method !== 'GET').map(({ path }) => path);
  };
  await run({ mounts: { a: { type: 'kv' } }, policies: { b: '# none' } }, { onProgress });
  expect(writesAt).toMatchObject({ mounts: [], policies: ['/v1/sys/mounts/a'] });
  expect(writesAt).not.toHaveProperty('undefined');
});

describe('a bootstrap with a further node', () => {
  it('waits for a slow transfer for timeoutMs, and reports the wait', async () => {
    const servers = emptyServers({ nodes: 2, timing: { joinUnsealMs: 200_000, autopilotMs: 500 } });
    const keys = await withFirstNode(servers);
    const { onProgress, waitsIn } = progressLog();
    const { nodes } = await servers.run({}, { ...keys, onProgress, timeoutMs: 240_000 });
    expect(nodes.map(({ voter }) => voter)).toEqual([true, true]);
    expect(waitsIn()).toContain('join');
  });

  it('resumes with a listed node that later drops its shares, as after a rekey', async () => {
    // The fake would unseal the node by itself, but only after both runs have timed out.
    const servers = emptyServers({ nodes: 2, timing: { joinUnsealMs: 280_000, autopilotMs: 500 } });
    const { fake, nodes } = servers;
    const keys = await withFirstNode(servers);
    await failure(servers.run({}, { ...keys, timeoutMs: 5000 }));

    const dataAtMs = fake.clock.now() + 90_000;
    const transport: Transport = async request => {
      const hasData = fake.clock.now() >= dataAtMs;
      if (request.path.endsWith('raft/join') && hasData) return responseOf(200, '{"joined":true}');
      if (request.path.endsWith('/unseal') && !hasData)
        return responseOf(400, '{"errors":["crypto/aes: invalid key size 0"]}');
      return await fake.transport(request);
    };
    const [first] = nodes as [(typeof nodes)[0]];
    const vault = new VaultClient({ address: fake.node('node2').url, transport, clock: first.vault.clock });
    const { onProgress, waitsIn } = progressLog();
    await bootstrapCluster([first, { id: 'node2', vault }], { init, onKeys() {} }, { ...keys, onProgress });
    expect(fake.node('node2').sealed).toBe(false);
    expect(waitsIn()).toContain('unseal');
  });

  it.each([
    ['catches up', 1, 'done'],
    ['stands still', 0, 'NOT_CONVERGED'],
  ])(
    'waits beyond timeoutMs for a promotion only if there is progress: the node %s',
    async (_, rate, expected) => {
      const servers = emptyServers({ nodes: 2, timing: { joinUnsealMs: 200, autopilotMs: 60_000 } });
      const keys = await withFirstNode(servers);
      let polls = 0;
      servers.edit('autopilot/state', ({ data }) => {
        const { node1, node2 } = (data as { servers: Record<string, object> }).servers;
        Object.assign(node1 ?? {}, { last_index: 100_000 });
        Object.assign(node2 ?? {}, { last_index: 1 + rate * polls++ });
      });
      const { onProgress, waitsIn } = progressLog();
      const outcome = await servers.run({}, { ...keys, onProgress, timeoutMs: 30_000 }).then(
        () => 'done',
        error => error.code,
      );
      expect([outcome, waitsIn()]).toEqual([expected, ['voters']]);
    },
  );
});

it('a bootstrap waits for timeoutMs while a node still accepts the revoked root token', async () => {
  const { run, fake, root } = runningServers();
  const data = await root.auth.token.lookupSelf();
  const log = progressLog();
  const onEvent = ({ step, status }: BootstrapEvent): unknown =>
    `${step} ${status}` === 'revoke-root started' &&
    fake.faults.on({ path: '/v1/auth/token/lookup-self' }).respond(200, { data }).times(400);
  await run({ configure() {}, revokeRootToken: true }, { onEvent, onProgress: log.onProgress });
  expect(log.waitsIn()).toEqual(['revoke-root']);
});

it('a bootstrap waits for timeoutMs while an existing KV engine upgrades its secrets', async () => {
  const { run, fake, root } = runningServers();
  await root.sys.mounts.enable('kv', { type: 'kv-v2' });
  const errors = ['Upgrading from non-versioned to versioned data.'];
  fake.faults.on({ path: '/v1/kv/config' }).respond(400, { errors }).times(900);
  const { onProgress, waitsIn } = progressLog();
  await run({ mounts: { kv: { type: 'kv-v2' } } }, { onProgress });
  expect(waitsIn()).toEqual(['mounts']);
});
