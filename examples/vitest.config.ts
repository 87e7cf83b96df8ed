import { fileURLToPath } from 'node:url';
import type { ViteUserConfig } from 'vitest/config';

const source = (path: string): string => fileURLToPath(new URL(`../src/${path}`, import.meta.url));

/** Runs the examples on the sources, without a build. Your project does not need this file. */
const config: ViteUserConfig = {
  test: { include: ['examples/*.test.ts'] },
  resolve: {
    alias: [
      { find: '@org/vault-lifecycle/testing/msw', replacement: source('testing/msw/index.ts') },
      { find: '@org/vault-lifecycle/testing', replacement: source('testing/index.ts') },
    ],
  },
};

export default config;
