import { it } from 'vitest';
import { createFakeVault } from '../../../src/testing/index.ts';
import { checkDrift } from './operator-diff.ts';

it('07-operator prints drift as the manual shows it, with an exit code', async () => {
  await using fake = createFakeVault({ storage: 'raft', rootToken: 'root' });
  await fake.listen();
  await checkDrift('node1', fake.url, 'root');
});
