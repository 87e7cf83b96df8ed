import { describe, expect, it } from 'vitest';
import type { Transport } from '../../../src/http/transport.ts';
import { findRootTokens } from '../../../src/seal/root-token/find-root-tokens.ts';
import { generateRootToken } from '../../../src/seal/root-token/generate-root-token.ts';
import { revokeRootToken } from '../../../src/seal/root-token/revoke-root-token.ts';
import { withRootToken } from '../../../src/seal/root-token/with-root-token.ts';
import { sysKeys } from '../../../src/sys/sys-keys.ts';
import { failure } from '../../support/failure.ts';
import { allowWarnings } from '../../support/process-warnings.ts';
import { responseOf } from '../../support/response-of.ts';
import { networkError } from '../http/scripted-transport.ts';
import { openCluster } from './open-cluster.ts';

allowWarnings(/Policy "audit" does not exist/);

function failing(end: string, status: number, message: string, times = Number.POSITIVE_INFINITY) {
  let failed = 0;
  return (send: Transport): Transport =>
    async request =>
      request.path.endsWith(end) && failed++ < times
        ? responseOf(status, JSON.stringify({ errors: [message] }))
        : await send(request);
}

describe('generateRootToken', () => {
  it('warns that a root token may exist that nobody received if the last response is lost, and creates no second one', async () => {
    let updates = 0;
    let cutOff = true;
    const { vault, keys } = openCluster(send => async request => {
      const response = await send(request);
      if (request.path.endsWith('/update')) updates++;
      if (cutOff && updates === 3) throw networkError('ECONNRESET');
      return response;
    });
    expect((await failure(generateRootToken(vault, keys))).message).toContain(
      'a root token now that nobody has',
    );
    cutOff = false;
    expect(await findRootTokens(vault)).toHaveLength(1);
  });

  it.each([
    [403, 'permission denied', 'PERMISSION_DENIED'],
    [500, 'internal error', 'SERVER_ERROR'],
  ])('leaves no root generation in progress if every share gets a %i', async (status, message, code) => {
    const { vault, keys } = openCluster(failing('/update', status, message));
    expect((await failure(generateRootToken(vault, keys))).code).toBe(code);
    expect((await sysKeys(vault).generateRootToken.status()).started).toBe(false);
  });

  it('rejects too few shares', async () => {
    const { vault, keys } = openCluster();
    await expect(generateRootToken(vault, keys.slice(0, 2))).rejects.toThrow('2 given and 3 needed');
  });

  it('returns the token even if its lookup-self on the nodes is denied', async () => {
    const { vault, keys } = openCluster(failing('/lookup-self', 403, 'permission denied'));
    const root = vault.withToken(await generateRootToken(vault, keys));
    expect(await root.auth.token.accessors()).toHaveLength(2);
  });
});

describe('withRootToken', () => {
  it('retries a failed revocation', async () => {
    const { vault, keys } = openCluster(failing('/revoke-self', 400, 'not now', 2));
    expect(await withRootToken(vault, keys, async () => 'done')).toBe('done');
    expect(await findRootTokens(vault)).toEqual([]);
  });

  it('succeeds if the callback has revoked the token itself', async () => {
    const { vault, keys } = openCluster();
    await withRootToken(vault, keys, root => root.auth.token.revokeSelf());
    expect(await findRootTokens(vault)).toEqual([]);
  });

  it("names the token that could not be revoked, and keeps the callback's error as the cause", async () => {
    const { vault, keys } = openCluster(failing('/revoke-self', 400, 'not now'));
    const cause = new Error('the work failed');
    const error = await failure(withRootToken(vault, keys, () => Promise.reject(cause)));
    const [left] = await findRootTokens(vault);
    expect(error.message).toContain(`(accessor ${left?.accessor}) could not be revoked`);
    expect(error.cause).toBe(cause);
  });
});

describe('findRootTokens', () => {
  it('lists the oldest token first', async () => {
    const { vault, fake } = openCluster();
    const created: string[] = [];
    while (created.length < 5) {
      created.push((await vault.auth.token.create({ policies: ['root'] })).accessor);
      fake.clock.advance(2000);
    }
    expect((await findRootTokens(vault)).map(token => token.accessor)).toEqual(created);
  });

  it('skips a token that expired after it was listed', async () => {
    const { vault } = openCluster(failing('/lookup-accessor', 403, 'invalid accessor'));
    await vault.auth.token.create({ policies: ['root'] });
    expect(await findRootTokens(vault)).toEqual([]);
  });

  it('skips a token whose lookup gets a 403 while it is being revoked', async () => {
    const revoking = failing('/lookup-accessor', 403, 'permission denied', 1);
    const gone = failing('/lookup-accessor', 400, 'invalid accessor');
    const { vault } = openCluster(send => revoking(gone(send)));
    await vault.auth.token.create({ policies: ['root'] });
    expect(await findRootTokens(vault)).toEqual([]);
  });

  it('reports the denial of a lookup if the second lookup gets no response', async () => {
    const denied = failing('/lookup-accessor', 403, 'permission denied', 1);
    const { vault } = openCluster(send =>
      denied(request =>
        request.path.endsWith('/lookup-accessor') ? Promise.reject(new Error('no response')) : send(request),
      ),
    );
    await vault.auth.token.create({ policies: ['root'] });
    expect((await failure(findRootTokens(vault))).code).toBe('PERMISSION_DENIED');
  });

  it('fails if the lookup of a token is denied', async () => {
    const { vault } = openCluster(failing('/lookup-accessor', 403, 'permission denied'));
    await vault.auth.token.create({ policies: ['root'] });
    const { code, message } = await failure(findRootTokens(vault));
    expect(code).toBe('PERMISSION_DENIED');
    expect(message).not.toContain('tidy');
  });

  it('says how to remove an accessor without a token, if only its lookup is denied', async () => {
    let orphan = 'none yet';
    const denied = failing('/lookup-accessor', 403, 'permission denied');
    const { vault } = openCluster(
      send => request => (String(request.body).includes(`"${orphan}"`) ? denied(send) : send)(request),
    );
    orphan = (await vault.auth.token.create({ policies: ['root'] })).accessor;
    const { code, message } = await failure(findRootTokens(vault));
    expect(code).toBe('PERMISSION_DENIED');
    expect(message).toContain('auth/token/tidy on the active node');
  });
});

describe('revokeRootToken', () => {
  async function withSuccessor(policy: string, wrap?: (send: Transport) => Transport) {
    const { vault } = openCluster(wrap);
    const { client_token } = await vault.auth.token.create({ policies: [policy], no_parent: true });
    return { vault, successor: vault.withToken(client_token) };
  }

  it('revokes nothing if the replacement admin client ("successor") has no permissions or an invalid token, or is swapped with the root client', async () => {
    const { vault, successor } = await withSuccessor('default');
    await expect(revokeRootToken(vault, { successor })).rejects.toThrow('has no policy but "default"');
    await expect(revokeRootToken(vault, { successor: vault.withToken('unknown') })).rejects.toThrow(
      'cannot look up its own token',
    );
    await expect(revokeRootToken(successor, { successor: vault })).rejects.toThrow('has no root token');
    expect(await vault.auth.token.accessors()).toHaveLength(2);
  });

  it('revokes nothing if the lookup of the replacement admin token ("successor") gets a 500', async () => {
    const { vault, successor } = await withSuccessor(
      'root',
      failing('/lookup-accessor', 500, 'internal error'),
    );
    expect((await failure(revokeRootToken(vault, { successor }))).code).toBe('SERVER_ERROR');
    expect(await vault.auth.token.accessors()).toHaveLength(2);
  });

  it('accepts a replacement admin token ("successor") whose only privilege is to update one of its own policies', async () => {
    const { vault } = openCluster();
    await vault.sys.policies.write('admin', 'path "sys/policies/acl/admin" { capabilities = ["update"] }');
    const { client_token } = await vault.auth.token.create({ policies: ['admin', 'audit'], no_parent: true });
    await revokeRootToken(vault, { successor: vault.withToken(client_token) });
    expect((await failure(vault.auth.token.lookupSelf())).code).toBe('PERMISSION_DENIED');
  });

  it('accepts another root token as the replacement admin token ("successor")', async () => {
    const { vault, successor } = await withSuccessor('root');
    await revokeRootToken(vault, { successor });
    expect(await findRootTokens(successor)).toEqual([]);
  });
});

it('generateRootToken succeeds if three valid shares are mixed with six shares of another key', async () => {
  const { vault, keys } = openCluster();
  const right = keys.slice(0, 3);
  const places = ['01', '02', '03', '04', '05', '06', '07', '08', '09'];
  const free = places.filter(x => !right.some(key => key.endsWith(x)));
  const others = free.slice(0, 6).map(x => `${'5a'.repeat(32)}${x}`);
  const root = vault.withToken(await generateRootToken(vault, [...right, ...others]));
  expect((await root.auth.token.lookupSelf()).policies).toEqual(['root']);
});

it('generateRootToken does not cancel an attempt that another client started at the same moment', async () => {
  const { vault, keys } = openCluster(send => async request => {
    if (request.method === 'POST' && request.path.endsWith('/attempt')) await send(request);
    return await send(request);
  });
  expect((await failure(generateRootToken(vault, keys))).code).toBe('INVALID_REQUEST');
  expect((await sysKeys(vault).generateRootToken.status()).started).toBe(true);
});
