import { expect, test } from 'vitest';
import { identity } from '../../../../src/engines/index.ts';
import { sharedNode } from '../../shared.ts';

test('a client and an engine return results', async () => {
  const { root } = await sharedNode();
  expect((await root.sys.sealStatus()).sealed).toBe(false);
  for (const kind of ['entities', 'groups'] as const)
    expect((await identity(root)[kind].write('canary')).name).toBe('canary');
});
