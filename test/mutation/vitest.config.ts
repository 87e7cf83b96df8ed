import { fileURLToPath } from 'node:url';
import type { ViteUserConfig } from 'vitest/config';

const seed = 'test/support/property-seed.ts';
const shared = { isolate: false, restoreMocks: true, unstubEnvs: true, testTimeout: 60_000 };

/** The unit and contract tests of `npm test`. The histories and the failover matrix are too slow to run for each mutant. */
const config: ViteUserConfig = {
  root: fileURLToPath(new URL('../..', import.meta.url)),
  test: {
    projects: [
      { test: { ...shared, name: 'unit', include: ['test/unit/**/*.test.ts'], setupFiles: [seed] } },
      {
        test: {
          ...shared,
          name: 'contract',
          include: ['test/contract/*.contract.ts'],
          setupFiles: [seed, 'test/contract/setup.ts'],
          provide: { target: 'fake-openbao-2.7', entry: 'leader' },
        },
      },
    ],
  },
};

export default config;
