import { availableParallelism } from 'node:os';
import type { TestProjectInlineConfiguration, ViteUserConfigFnObject } from 'vitest/config';
import { type Entry, fakeTargets, type TargetId, targets } from './test/contract/target-ids.ts';
import { type FlavorId, selectedFlavors } from './test/servers/flavors.ts';

/** Vitest leaves one processor free, half of a machine that has two. */
const processors = availableParallelism();

/**
 * `npm test`: unit tests, and the contract suite on the three fakes and on the newest OpenBao, with the active node first,
 * with a standby first, and behind a load balancer. With `--mode live`
 * (`npm run test:live`): the contract suite on all real servers, and the tests that need one. `--project` and
 * `VAULT_LIFECYCLE_SERVERS` narrow either down. `--mode long` (`npm run test:long`) runs what takes many minutes.
 */
const config: ViteUserConfigFnObject = ({ mode }) => {
  const live = mode === 'live';
  if (live || mode === 'long') process.env['VAULT_LIFECYCLE_SERVERS'] ??= 'all';
  const servers = selectedFlavors();
  return {
    test: {
      projects:
        mode === 'long'
          ? servers.map(longProject)
          : mode === 'neighbours'
            ? [neighboursProject()]
            : mode === 'seeded'
              ? [seededProject()]
              : [
                  ...(live ? [] : [unitProject(), ...fakeTargets.flatMap(contractProjects)]),
                  ...servers.flatMap(contractProjects),
                  ...(live ? [harnessProject(), ...servers.map(liveProject)] : []),
                ],
      reporters: ['default', './test/servers/vitest/not-run-reporter.ts', './test/summary-reporter.ts'],
    },
  };
};

export default config;

function unitProject(): TestProjectInlineConfiguration {
  return {
    test: {
      name: 'unit',
      include: ['test/**/*.test.ts'],
      exclude: ['**/node_modules/**', 'test/live/**', 'test/long/**', 'test/neighbours/**', 'test/promises/examples/**'],
      setupFiles: ['test/property-seed.ts'],
      maxWorkers: processors,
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

/** Whatever runs on real servers. */
const onServers = {
  globalSetup: ['test/servers/vitest/install-selected.ts'],
  // Elections and schedulers of real servers on a busy machine: one more try, and vitest says that it took it.
  retry: 1,
  testTimeout: 120_000,
  hookTimeout: 180_000,
  // They wait for elections, leases and outages four fifths of the time: more at once than there are processors.
  maxWorkers: 6,
  sequence: { groupOrder: 1 },
} satisfies TestProjectInlineConfiguration['test'];

/** The whole suite with the active node first, and what is used through any node by the other ways. */
function contractProjects(id: TargetId): readonly TestProjectInlineConfiguration[] {
  // a balancer hides the active node of OpenBao 2.6, whose standbys cannot be told to wait for a write
  const entries: readonly Entry[] =
    targets[id].line === 'openbao-2.6' ? ['leader', 'standby'] : ['leader', 'standby', 'balancer'];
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
      setupFiles: ['test/property-seed.ts', 'test/contract/setup.ts'],
      provide: { target: id, entry },
      // Files of one worker share the servers they start.
      isolate: false,
      ...(real
        ? { ...onServers, runner: 'test/contract/skipping-runner.ts' }
        : { maxWorkers: processors, testTimeout: 60_000, hookTimeout: 60_000 }),
    },
  };
}

/** Tests that choose their servers themselves: of what starts servers, and of other people's clients. */
const harness = ['test/live/harness.test.ts', 'test/live/outside-clients.test.ts'];

function harnessProject(): TestProjectInlineConfiguration {
  return { test: { name: 'live', include: harness, ...onServers } };
}

/** A project for each server, so that its long tests run beside those of the others. */
function liveProject(id: FlavorId): TestProjectInlineConfiguration {
  return {
    test: {
      name: `live:${id}`,
      include: ['test/live/**/*.test.ts'],
      exclude: harness,
      env: { VAULT_LIFECYCLE_SERVERS: id },
      ...onServers,
    },
  };
}

/** Tests that take minutes on each server. They run before a release, not for every change. */
function longProject(id: FlavorId): TestProjectInlineConfiguration {
  return {
    test: {
      name: `long:${id}`,
      include: ['test/long/**/*.test.ts'],
      env: { VAULT_LIFECYCLE_SERVERS: id },
      ...onServers,
    },
  };
}

/** The package beside other people's libraries and proxies. Each file chooses its servers. */
function neighboursProject(): TestProjectInlineConfiguration {
  return {
    test: { name: 'neighbours', include: ['test/neighbours/**/*.test.ts'], ...onServers, maxWorkers: 3 },
  };
}

/** Many seeded runs on the fake. */
function seededProject(): TestProjectInlineConfiguration {
  return {
    test: { ...unitProject().test, name: 'seeded', include: ['test/**/*.seeded.ts'], testTimeout: 3_600_000 },
  };
}
