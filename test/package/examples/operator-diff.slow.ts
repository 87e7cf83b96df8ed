import { it } from 'vitest';
import { createFakeVault } from '../../../src/testing/index.ts';
import { checkDrift } from './operator-diff.ts';

it('example 07-operator prints configuration drift with the plan of the manual, and signals drift in its exit code', async () => {
  await using fake = createFakeVault({ storage: 'raft', rootToken: 'root' });
  await fake.listen();
  await checkDrift('node1', fake.url, 'root');
});
