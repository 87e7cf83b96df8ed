import type { ViteUserConfig } from 'vitest/config';
import { deriveDeclared } from '../derive-declared.ts';

const folder = './test/contract/result-types';

/** Runs `calls.fixture.ts` against the types of the package, merged with the declarations in `PLANTED_TYPES`. */
const config: ViteUserConfig = {
  test: {
    name: 'planted',
    include: [`${folder}/planted/calls.fixture.ts`],
    setupFiles: [`${folder}/setup.ts`],
    reporters: ['default', [`${folder}/unchecked-reporter.ts`, { project: 'planted' }]],
    provide: {
      target: 'fake-openbao-2.7',
      entry: 'leader',
      declared: deriveDeclared(process.env['PLANTED_TYPES']),
    },
    testTimeout: 120_000,
  },
};

export default config;
