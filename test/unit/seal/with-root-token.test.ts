import { expect, it } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import type { Transport } from '../../../src/http/transport.ts';
import { revokeWithRetries } from '../../../src/seal/root-token/revoke-with-retries.ts';
import { failure } from '../../support/failure.ts';
import { responseOf } from '../../support/response-of.ts';
import { openCluster } from './open-cluster.ts';

it('revokeWithRetries revokes a root token that has not yet replicated to a standby', async () => {
  const { vault, options } = openCluster();
  const [leader = '', standby = ''] = vault.nodes;
  // The fake's standbys know every token at once. This one denies it, unless the request requires an index.
  const transport: Transport = async request => {
    const mayBeStale = !Object.keys(request.headers).some(name => /^x-vault-index$/i.test(name));
    return request.origin === standby && request.path.endsWith('/lookup-self') && mayBeStale
      ? responseOf(403, '{"errors":["permission denied"]}')
      : await options.transport(request);
  };
  const root = new VaultClient({ ...options, address: standby, nodes: [leader], transport, reads: 'any' });
  expect((await failure(root.auth.token.lookupSelf())).code).toBe('PERMISSION_DENIED');
  await revokeWithRetries(root, 'withRootToken');
  expect((await failure(root.withNode(leader).auth.token.lookupSelf())).code).toBe('PERMISSION_DENIED');
});
