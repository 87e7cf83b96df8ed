import { bundlers } from './cases/bundlers.ts';
import { jest } from './cases/jest.ts';
import { launcher } from './cases/launcher.ts';
import { nest } from './cases/nest.ts';
import { packageManagers } from './cases/package-managers.ts';
import { runtimes } from './cases/runtimes.ts';
import { testRunners } from './cases/test-runners.ts';
import { types } from './cases/types.ts';
import type { Cases } from './project.ts';

export const matrix: Cases = {
  ...packageManagers,
  ...launcher,
  ...runtimes,
  ...types,
  ...bundlers,
  ...testRunners,
  ...jest,
  ...nest,
};

/** The cases that run for every change. They break most easily, and need the smallest tools. */
export const quick: readonly string[] = [
  'git-npm',
  'yarn-pnp',
  'launcher-pnpm',
  'launcher-npx',
  'types-browser',
  'esbuild',
  'bun',
];
