import { expect, it } from 'vitest';
import { VaultClient } from '../../../../src/client.ts';
import { createFakeVault } from '../../../support/fakes.ts';

it('under a pagination_limit, the accessors of secret IDs are complete or denied, in any order', {
  tags: 'heavy',
}, async () => {
  const outcomes = new Set<unknown>();
  // Only one order in twenty lets the client prove that the pages are complete.
  for (let seed = 1; seed <= 60 || (!outcomes.has(3) && seed <= 400); seed++) {
    const fake = createFakeVault({ seed });
    fake.seed({
      approle: { app: {} },
      policies: { app: 'path "auth/*" { capabilities = ["list", "update"], pagination_limit = 2 }' },
      tokens: { app: { policies: ['app'] } },
    });
    const approle = new VaultClient(fake.clientOptions).withToken('app').auth.approle();
    for (let count = 0; count < 3; count++) await approle.createSecretId('app');
    outcomes.add(
      await approle.listSecretIdAccessors('app').then(
        all => all.length,
        error => error.code,
      ),
    );
  }
  expect([...outcomes].sort()).toEqual([3, 'PERMISSION_DENIED']);
});
