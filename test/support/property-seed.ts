/** Property tests use a fixed seed, so that a counterexample is reproducible. `VAULT_LIFECYCLE_SEED` overrides it. */
import fc from 'fast-check';

fc.configureGlobal({ seed: Number(process.env['VAULT_LIFECYCLE_SEED'] ?? 20_261_125) });
