import type { VaultClient } from '../../client.ts';
import { optionalRequest } from '../../cluster/optional-request.ts';
import { queryNode, slowNodeTimeoutMs } from '../../cluster/query-nodes.ts';
import { addedCheck } from '../../http/request/added-check.ts';
import type { BootstrapRun } from './bootstrap-run.ts';

const minTtlSeconds = 900;

/** One use registers a secret_id, and the others allow for an election. A token with this limit cannot create tokens. */
const uses = 3;

type Created = { readonly auth: { readonly client_token: string; readonly accessor: string } };

/**
 * Runs `work` with a token that survives the root token, which a concurrent run of the same plan may revoke at any time.
 * `work` gets none if there is no such risk, or if the token cannot be created.
 *
 * It has the root policy, because a narrower one would have to be written to the cluster, where a killed run would leave
 * it for good. The token expires, and never leaves this process.
 *
 * Request: `PUT /auth/token/create-orphan`, `PUT /auth/token/revoke-self`. Servers treat PUT as POST, but a mock does
 * not, so these never use up its responses to the program's own requests.
 */
export async function withSpareToken(
  run: BootstrapRun,
  root: VaultClient,
  work: (spare: VaultClient | undefined) => Promise<void>,
): Promise<void> {
  const ttl = `${Math.ceil(Math.min(Math.max(run.timeoutMs / 1000, minTtlSeconds), 86_400))}s`;
  const body = {
    policies: ['root'],
    ttl,
    renewable: false,
    num_uses: uses,
    display_name: 'bootstrap-deliver',
  };
  const request = { route: 'PUT /auth/token/create-orphan', body, needs: ['auth.client_token'] };
  const response = run.mayLoseToken
    ? await optionalRequest(
        root,
        (_, call) => root.send(addedCheck({ ...call, ...request })),
        run.call.signal,
      )
    : undefined;
  if (response === undefined) return await work(undefined);
  const { client_token, accessor } = (response.body as Created).auth;
  const spare = root.withToken(client_token);
  try {
    await work(spare);
  } finally {
    const { error } = await queryNode(
      spare,
      (_, call) => spare.send(addedCheck({ ...call, route: 'PUT /auth/token/revoke-self' })),
      { nodeTimeoutMs: slowNodeTimeoutMs },
    );
    if (error !== undefined && error.code !== 'PERMISSION_DENIED')
      run.ledger.notes.push(
        `a temporary root token of this run could not be revoked (${error.message}). It expires within ${ttl}, or revoke it with auth.token.revokeAccessor('${accessor}')`,
      );
  }
}
