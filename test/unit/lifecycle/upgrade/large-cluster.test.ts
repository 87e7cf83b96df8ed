// @module-tag heavy

import { describe, expect, it } from 'vitest';
import type { Transport } from '../../../../src/http/transport.ts';
import type { UpgradePlan } from '../../../../src/lifecycle/upgrade/upgrade-plan.ts';
import { type OldFake, oldFake, rewriting } from './old-fake.ts';

/** Runs an upgrade, and returns what its events report as holding it up. */
async function problemsOf(
  old: OldFake,
  transport: Transport = old.fake.transport,
  changes: Partial<UpgradePlan> = {},
): Promise<string> {
  const problems: string[] = [];
  await old.upgrade(
    changes,
    {
      timeoutMs: 300_000,
      onProgress: ({ step, problem }) => problem && problems.push(`${step}: ${problem}`),
    },
    old.connect(transport),
  );
  return problems.join('\n');
}

/** Changes the responses of `sys/leader` for two minutes, from when the restart of this node has returned. */
function slowAfter(old: OldFake, id: string, change: (view: object, origin: string) => object) {
  let untilMs = 0;
  const transport = rewriting(old.fake.transport, (text, origin) =>
    old.fake.clock.now() < untilMs && text.includes('"ha_enabled"')
      ? JSON.stringify(change(JSON.parse(text), origin))
      : text,
  );
  const restart: UpgradePlan['restart'] = async (node, options) => {
    await old.plan.restart(node, options);
    if (node.id === id) untilMs = old.fake.clock.now() + 120_000;
  };
  return [transport, { restart }] as const;
}

it('upgradeCluster reports no problem on a small cluster', async () => {
  expect(await problemsOf(await oldFake())).toBe('');
});

it.each([
  [300_000, 300_000],
  [1000, 60_000],
])('with timeoutMs %i, the server has %i ms to begin the backup', async (timeoutMs, expected) => {
  const old = await oldFake();
  let limitMs: number | undefined;
  const vault = old.connect(request => {
    if (request.path.endsWith('raft/snapshot')) limitMs = request.timeoutMs;
    return old.fake.transport(request);
  });
  await old.upgrade({}, { timeoutMs, planOnly: true }, vault);
  expect(limitMs).toBe(expected);
});

describe('upgradeCluster waits for, and reports,', () => {
  it('the download of a large backup, and its verification', async () => {
    const old = await oldFake();
    const read = old.store.read.bind(old.store);
    old.store.read = async function* (name) {
      old.fake.clock.advance('1m');
      yield* read(name);
    };
    const problems = await problemsOf(old, request => {
      if (request.path.endsWith('raft/snapshot')) old.fake.clock.advance('1m');
      return old.fake.transport(request);
    });
    expect(problems).toMatch(/^backup: .*MB downloaded\nbackup: .*MB verified/);
  });

  it('the reads of many entities', async () => {
    const old = await oldFake();
    await old.root.sys.policies.write(
      'teams',
      'path "kv/{{identity.entity.metadata.team}}" { policy = "read" }',
    );
    await old.root.write('identity/entity', { name: 'ada' });
    const problems = await problemsOf(old, request => {
      if (request.path.includes('identity/entity/id/')) old.fake.clock.advance('20s');
      return old.fake.transport(request);
    });
    expect(problems).toMatch(/^check: .*identity\/entity\/id/);
  });

  it('a node that catches up slowly', async () => {
    const old = await oldFake();
    const slow = slowAfter(old, 'node2', (view, origin) =>
      origin === old.fake.node('node2').url ? { ...view, raft_applied_index: 1 } : view,
    );
    expect(await problemsOf(old, ...slow)).toMatch(/^catch-up: .*standby at raft index 1\b/);
  });

  it('a new leader that needs minutes to become active', async () => {
    const old = await oldFake();
    const slow = slowAfter(old, 'node1', view => ({ ...view, is_self: false }));
    expect(await problemsOf(old, ...slow)).toMatch(/^catch-up: .*no node is active/);
  });

  it('a successor that needs minutes after a step-down', async () => {
    const old = await oldFake();
    let untilMs = 0;
    const slow = rewriting(old.fake.transport, text =>
      old.fake.clock.now() < untilMs ? text.replace('"is_self":true', '"is_self":false') : text,
    );
    const transport: Transport = request => {
      if (request.path.endsWith('step-down')) untilMs = old.fake.clock.now() + 120_000;
      return slow(request);
    };
    const rolling = { to: undefined, restart: ({ id }: { id: string }) => old.fake.restart(id) };
    expect(await problemsOf(old, transport, rolling)).toMatch(/take over from node1/);
  });

  it('a node that needs minutes to unseal itself', async () => {
    const old = await oldFake({ seal: 'transit' });
    let untilMs: number | undefined;
    const slow = rewriting(old.fake.transport, text => {
      if (!/"sealed":false.*"version":"2.7.2"/.test(text)) return text;
      untilMs ??= old.fake.clock.now() + 120_000;
      return old.fake.clock.now() < untilMs ? text.replace('"sealed":false', '"sealed":true') : text;
    });
    expect(await problemsOf(old, slow)).toMatch(/^unseal: .*is sealed/);
  });
});
