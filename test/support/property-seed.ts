/** Property tests and fakes use fixed seeds, so that a failure is reproducible. `VAULT_LIFECYCLE_SEED` overrides them. */
import * as fc from 'fast-check';
import { beforeEach } from 'vitest';
import { beginFile, beginTest } from './fake-seeds.ts';

fc.configureGlobal({ seed: Number(process.env['VAULT_LIFECYCLE_SEED'] ?? 20_261_125) });

beginFile();
beforeEach(() => beginTest());
