/** Property tests draw the same values in every run, so that a counterexample stays one. `VAULT_LIFECYCLE_SEED` draws others. */
import fc from 'fast-check';

fc.configureGlobal({ seed: Number(process.env['VAULT_LIFECYCLE_SEED'] ?? 20_261_125) });
