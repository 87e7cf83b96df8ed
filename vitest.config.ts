import { availableParallelism } from 'node:os';
import type { TestProjectInlineConfiguration, ViteUserConfigFnObject } from 'vitest/config';
import { type Entry, fakeTargets, type TargetId, targets } from './test/contract/target-ids.ts';
import { type FlavorId, selectedFlavors } from './test/servers/flavors.ts';
import { entirelyHeavyFiles, heavy } from './test/support/heavy-tag.ts';
import LongFirstSequencer from './test/support/long-first-sequencer.ts';

/** Two more workers than processors, since some tests wait for timers. Vitest's default is one fewer. */
const workers = availableParallelism() + 2;

/** The tests create much short-lived garbage. A larger young generation saves a tenth of their CPU time. */
const execArgv = ['--max-semi-space-size=64'];

const defaultFake: TargetId = 'fake-openbao-2.7';

/**
 * What each `--mode` runs; `npm run test:MODE` calls it, and `npm test` calls `quick`. The default is `test`.
 * `--project` narrows a mode down, and `VAULT_LIFECYCLE_SERVERS` chooses the real servers.
 */
const modes: Readonly<Record<string, () => TestProjectInlineConfiguration[]>> = {
  test: () => [unitProject(), contractProject(defaultFake, 'leader')].map(withLeakGuard),
  quick: () => [unitProject(), quickContractProject()].map(withoutHeavyFiles).map(withLeakGuard),
  slow: () => [
    slowProject('slow:ci', slowInCi),
    withIncidents(slowProject('slow', ['test/**/*.slow.ts'], slowInCi)),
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
  interop: () => [interopProject()].map(withIncidents),
  long: () =>
    selectedFlavors()
      .flatMap(id => [longProject(id), historiesProject(id), loadProject(id), agedProject(id)])
      .map(withIncidents),
};

const config: ViteUserConfigFnObject = ({ mode }) => {
  const projects = modes[mode];
  if (projects === undefined)
    throw new Error(`no mode "${mode}"; there are ${Object.keys(modes).join(', ')}`);
  if (mode === 'live' || mode === 'long') process.env['VAULT_LIFECYCLE_SERVERS'] ??= 'all';
  return {
    test: {
      projects: projects().map(({ test }) => ({
        test: {
          ...test,
          tags: [heavy],
          setupFiles: [
            'test/support/isolate-user.ts',
            'test/support/warning-guard.ts',
            test?.setupFiles ?? [],
          ].flat(),
          // Without the cache, each project compiles all sources again.
          fsModuleCache: true,
        },
      })),
      sequence: { sequencer: LongFirstSequencer },
      reporters: [
        mode === 'test' || mode === 'quick' ? './test/support/quiet-reporter.ts' : 'default',
        './test/servers/vitest/not-run-reporter.ts',
        ['./test/contract/result-types/unchecked-reporter.ts', { project: `contract:${defaultFake}` }],
        './test/support/summary-reporter.ts',
      ],
    },
  };
};

export default config;

/** In the modes without the guard, files share real servers or measure memory. */
function withLeakGuard({ test }: TestProjectInlineConfiguration): TestProjectInlineConfiguration {
  return { test: { ...test, setupFiles: ['test/support/leak-guard.ts', test?.setupFiles ?? []].flat() } };
}

function withIncidents({ test }: TestProjectInlineConfiguration): TestProjectInlineConfiguration {
  return {
    test: { ...test, setupFiles: ['test/support/allow-incident-warnings.ts', test?.setupFiles ?? []].flat() },
  };
}

/** Vitest loads a file even if a tag filter skips all of its tests. */
function withoutHeavyFiles({ test }: TestProjectInlineConfiguration): TestProjectInlineConfiguration {
  return { test: { ...test, exclude: [...(test?.exclude ?? []), ...entirelyHeavyFiles()] } };
}

function unitProject(): TestProjectInlineConfiguration {
  return {
    test: {
      name: 'unit',
      include: ['test/**/*.test.ts'],
      exclude: ['**/node_modules/**', 'test/e2e/live/**', 'test/e2e/long/**', 'test/interop/libraries/**'],
      setupFiles: ['test/support/property-seed.ts'],
      maxWorkers: workers,
      execArgv,
      // Files in one worker share their imports, which would otherwise take a third of this project's time.
      isolate: false,
      restoreMocks: true,
      unstubEnvs: true,
      // Property tests and child processes are slow on a busy machine. No test here waits on purpose.
      testTimeout: 120_000,
      hookTimeout: 120_000,
    },
  };
}

/**
 * Contract tests that write through one node and read through another, so the client's entry point matters. The other
 * files address each node directly, or test a single response of one node. `standby` covers wrapped responses.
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

/** The settings of every project that uses real servers. */
const onServers = {
  globalSetup: ['test/servers/vitest/install-selected.ts'],
  setupFiles: [skipAfterFailure],
  testTimeout: 120_000,
  hookTimeout: 180_000,
  // These tests spend four fifths of their time waiting for elections, leases and outages, so workers outnumber
  // processors.
  maxWorkers: 6,
  sequence: { groupOrder: 1 },
} satisfies TestProjectInlineConfiguration['test'];

/** Runs the `throughAnyNode` tests again, through a standby and through a load balancer. */
function throughOtherEntries(id: TargetId): readonly TestProjectInlineConfiguration[] {
  // A balancer hides the active node of OpenBao 2.6, whose standbys do not support read-your-writes consistency.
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
        : { maxWorkers: workers, execArgv, testTimeout: 60_000, hookTimeout: 60_000 }),
      globalSetup: [...(real ? onServers.globalSetup : []), 'test/contract/result-types/global-setup.ts'],
      setupFiles: [
        'test/support/property-seed.ts',
        ...(process.env['VAULT_LIFECYCLE_COPIES'] ? ['test/contract/setup-copies.ts'] : []),
        'test/contract/result-types/setup.ts',
        'test/contract/setup.ts',
        ...(real ? [skipAfterFailure] : []),
      ],
    },
  };
}

/** Unlike the other contract projects, this does not validate result types, which takes a compiler run. */
function quickContractProject(): TestProjectInlineConfiguration {
  return {
    test: {
      ...contractProject(defaultFake, 'leader').test,
      name: 'contract',
      globalSetup: [],
      setupFiles: ['test/support/property-seed.ts', 'test/contract/setup.ts'],
    },
  };
}

/** Tests that choose their own servers: those of the server harness, and of third-party clients. */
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

/**
 * These need the CPU for themselves. One must keep up a rate of requests, with certificates that expire after seconds.
 * One injects slowness, and its deadlines have no room for that of a busy machine. In the last, an election that a busy
 * machine causes would interrupt a repair.
 */
const loadTests = [
  'test/e2e/long/tls-service.test.ts',
  'test/e2e/long/failover-load.test.ts',
  'test/e2e/long/rekey-repairs.test.ts',
];

function loadProject(id: FlavorId): TestProjectInlineConfiguration {
  return {
    test: {
      ...longProject(id).test,
      name: `load:${id}`,
      include: loadTests,
      exclude: [],
      maxWorkers: 1,
      sequence: { groupOrder: 3 },
    },
  };
}

/** A cluster with 200 MB keeps the disk and the processors busy. */
const agedTests = ['test/e2e/long/aged/*.test.ts'];

function agedProject(id: FlavorId): TestProjectInlineConfiguration {
  return {
    test: {
      ...longProject(id).test,
      name: `aged:${id}`,
      include: agedTests,
      exclude: [],
      maxWorkers: 1,
      sequence: { groupOrder: 4 },
    },
  };
}

/** Each of these runs five clusters at once, which would make other tests miss their deadlines. */
const historyTests = [
  'test/e2e/long/histories.test.ts',
  'test/e2e/long/model-histories.test.ts',
  'test/e2e/long/half-done.test.ts',
];

function historiesProject(id: FlavorId): TestProjectInlineConfiguration {
  return {
    test: {
      ...longProject(id).test,
      name: `histories:${id}`,
      include: historyTests,
      exclude: [],
      maxWorkers: 2,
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
      exclude: [...historyTests, ...loadTests, ...agedTests],
      env: { VAULT_LIFECYCLE_SERVERS: id },
      ...onServers,
    },
  };
}

/** Interop tests with third-party libraries and proxies. Each file chooses its servers. */
function interopProject(): TestProjectInlineConfiguration {
  return {
    test: {
      name: 'interop',
      include: ['test/interop/libraries/**/*.test.ts'],
      ...onServers,
      maxWorkers: 3,
    },
  };
}

/** The slow tests that `.ci/run` runs. `.ci/nightly` runs the others. */
const slowInCi = [
  'test/{package,compat/contract,compat/stored,model/credentials/comparison,servers/vitest}/**/*.slow.ts',
  'test/{contract/result-types/planted,e2e/failover/fake,model/cluster/fixed-seeds}.slow.ts',
  'test/model/cluster/half-done/fixed-seeds.slow.ts',
];

/** Tests that need no server but much CPU time: many seeded runs, large inputs, compilers and complete programs. */
function slowProject(
  name: string,
  include: string[],
  exclude: string[] = [],
): TestProjectInlineConfiguration {
  return {
    test: {
      ...unitProject().test,
      name,
      // Some of these tests measure memory.
      execArgv: [],
      include,
      exclude: ['**/node_modules/**', ...exclude],
      testTimeout: 3_600_000,
    },
  };
}
