import { describeScenariosOnFakes } from './fake/describe-scenarios.ts';

describeScenariosOnFakes(process.env['VAULT_LIFECYCLE_SEED'] ?? '1');
