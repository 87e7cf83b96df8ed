import { availableParallelism } from 'node:os';
import type { TestProjectInlineConfiguration, ViteUserConfigFnObject } from 'vitest/config';
import { type Entry, fakeTargets, type TargetId, targets } from './test/contract/target-ids.ts';
import { type FlavorId, selectedFlavors } from './test/servers/flavors.ts';
import LongFirstSequencer from './test/support/long-first-sequencer.ts';

/** Two more than there are processors, since some tests wait for timers. Vitest would take one less. */
const workers = availableParallelism() + 2;

const defaultFake: TargetId = 'fake-openbao-2.7';

/**
 * What each `--mode` runs; `npm run test:MODE` calls it. `--project` narrows a mode down, and `VAULT_LIFECYCLE_SERVERS`
 * chooses the real servers.
 */
const modes: Readonly<Record<string, () => TestProjectInlineConfiguration[]>> = {
  test: () => [unitProject(), contractProject(defaultFake, 'leader')],
  slow: () => [
    slowProject(),
    ...fakeTargets.filter(id => id !== defaultFake).map(id => contractProject(id, 'leader')),
    ...fakeTargets.flatMap(throughOtherEntries),
  ],
  live: () => [
    ...selectedFlavors().flatMap(id => [
      liveProject(id),
      contractProject(id, 'leader'),
      ...throughOtherEntries(id),
    ]),
    harnessProject(),
  ],
  neighbours: () => [neighboursProject()],
  long: () => selectedFlavors().flatMap(id => [longProject(id), loadProject(id)]),
};

const config: ViteUserConfigFnObject = ({ mode }) => {
  const projects = modes[mode];
  if (projects === undefined)
    throw new Error(`no mode "${mode}"; there are ${Object.keys(modes).join(', ')}`);
  if (mode === 'live' || mode === 'long') process.env['VAULT_LIFECYCLE_SERVERS'] ??= 'all';
  return {
    test: {
      // Without the cache, each project compiles all sources again.
      projects: projects().map(({ test }) => ({ test: { ...test, experimental: { fsModuleCache: true } } })),
      sequence: { sequencer: LongFirstSequencer },
      reporters: [
        'default',
        './test/servers/vitest/not-run-reporter.ts',
        './test/support/summary-reporter.ts',
      ],
    },
  };
};

export default config;

function unitProject(): TestProjectInlineConfiguration {
  return {
    test: {
      name: 'unit',
      include: ['test/**/*.test.ts'],
      exclude: [
        '**/node_modules/**',
        'test/e2e/live/**',
        'test/e2e/long/**',
        'test/interop/libraries/**',
        'test/compat/examples/**',
      ],
      setupFiles: ['test/support/property-seed.ts'],
      maxWorkers: workers,
      // Files of one worker share what they import, which takes a third of the time of this project otherwise.
      isolate: false,
      restoreMocks: true,
      unstubEnvs: true,
      // Property tests, and programs that are started, on a busy machine; nothing here waits for anything.
      testTimeout: 120_000,
      hookTimeout: 120_000,
    },
  };
}

/**
 * What is stored through one node and used through the next: only there does it matter where a client comes in. The
 * other files start, stop and ask each node by its address, or are about one answer of one node. `standby` has
 * the test for wrapped answers.
 */
const throughAnyNode = [
  'approle',
  'key-store',
  'kv',
  'kv-folders',
  'leases',
  'mounts',
  'pki',
  'policies',
  'token',
  'transit',
];

const skipAfterFailure = 'test/servers/vitest/skip-after-failure.ts';

/** Whatever runs on real servers. */
const onServers = {
  globalSetup: ['test/servers/vitest/install-selected.ts'],
  setupFiles: [skipAfterFailure],
  testTimeout: 120_000,
  hookTimeout: 180_000,
  // They wait for elections, leases and outages four fifths of the time: more at once than there are processors.
  maxWorkers: 6,
  sequence: { groupOrder: 1 },
} satisfies TestProjectInlineConfiguration['test'];

/** What is used through any node, once more with a standby first and behind a balancer. */
function throughOtherEntries(id: TargetId): readonly TestProjectInlineConfiguration[] {
  // a balancer hides the active node of OpenBao 2.6, whose standbys cannot be told to wait for a write
  const entries: readonly Entry[] =
    targets[id].line === 'openbao-2.6' ? ['standby'] : ['standby', 'balancer'];
  return entries.map(entry => contractProject(id, entry));
}

function contractProject(id: TargetId, entry: Entry): TestProjectInlineConfiguration {
  const real = !fakeTargets.includes(id);
  return {
    test: {
      name: entry === 'leader' ? `contract:${id}` : `contract:${entry}:${id}`,
      include:
        entry === 'leader'
          ? ['test/contract/*.contract.ts']
          : throughAnyNode.map(name => `test/contract/${name}.contract.ts`),
      provide: { target: id, entry },
      // Files of one worker share the servers they start.
      isolate: false,
      ...(real
        ? { ...onServers, runner: 'test/contract/skipping-runner.ts' }
        : { maxWorkers: workers, testTimeout: 60_000, hookTimeout: 60_000 }),
      setupFiles: [
        'test/support/property-seed.ts',
        'test/contract/setup.ts',
        ...(real ? [skipAfterFailure] : []),
      ],
    },
  };
}

/** Tests that choose their servers themselves: of what starts servers, and of other people's clients. */
const harness = ['test/e2e/live/harness.test.ts', 'test/e2e/live/outside-clients.test.ts'];

function harnessProject(): TestProjectInlineConfiguration {
  return { test: { name: 'live', include: harness, ...onServers } };
}

/** A project for each server, so that its long tests run beside those of the others. */
function liveProject(id: FlavorId): TestProjectInlineConfiguration {
  return {
    test: {
      name: `live:${id}`,
      include: ['test/e2e/live/**/*.test.ts'],
      exclude: harness,
      isolate: false,
      env: { VAULT_LIFECYCLE_SERVERS: id },
      ...onServers,
    },
  };
}

/** It must keep up a rate of requests, with certificates that expire after seconds, so it needs the CPU for itself. */
const loadTest = 'test/e2e/long/tls-service.test.ts';

function loadProject(id: FlavorId): TestProjectInlineConfiguration {
  return {
    test: {
      ...longProject(id).test,
      name: `load:${id}`,
      include: [loadTest],
      exclude: [],
      maxWorkers: 1,
      sequence: { groupOrder: 2 },
    },
  };
}

/** Tests that take minutes on each server. They run every night, not for every change. */
function longProject(id: FlavorId): TestProjectInlineConfiguration {
  return {
    test: {
      name: `long:${id}`,
      include: ['test/e2e/long/**/*.test.ts'],
      exclude: [loadTest],
      env: { VAULT_LIFECYCLE_SERVERS: id },
      ...onServers,
    },
  };
}

/** The package beside other people's libraries and proxies. Each file chooses its servers. */
function neighboursProject(): TestProjectInlineConfiguration {
  return {
    test: {
      name: 'neighbours',
      include: ['test/interop/libraries/**/*.test.ts'],
      ...onServers,
      maxWorkers: 3,
    },
  };
}

/** Needs no server, but much processor time: many seeded runs, large inputs, compilers and whole programs. */
function slowProject(): TestProjectInlineConfiguration {
  return {
    test: {
      ...unitProject().test,
      name: 'slow',
      include: ['test/**/*.slow.ts'],
      testTimeout: 3_600_000,
    },
  };
}
