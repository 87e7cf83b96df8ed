import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { VaultClient } from '../../src/client.ts';
import type { Transport } from '../../src/http/transport.ts';
import { findRootTokens } from '../../src/seal/root-token/find-root-tokens.ts';
import { generateRootToken } from '../../src/seal/root-token/generate-root-token.ts';
import { revokeRootToken } from '../../src/seal/root-token/revoke-root-token.ts';
import { withRootToken } from '../../src/seal/root-token/with-root-token.ts';
import { sysKeys } from '../../src/sys/sys-keys.ts';
import { responseOf } from '../support/response-of.ts';
import { wrongShare } from '../support/wrong-share.ts';
import { failure } from './errors.ts';
import { type ReadySubject, sharedNode, startReady, unique } from './shared.ts';
import { target } from './target.ts';

const policyPath = (): string =>
  target().line === 'vault-1.21' ? 'sys/generate-root/*' : 'sys/generate-root-token/*';

describe('root tokens from generateRootToken', () => {
  let subject: ReadySubject;
  /** Has only the permissions that the procedures need. */
  let operator: VaultClient;
  let root: VaultClient;
  beforeAll(async () => {
    subject = await startReady({ nodes: 3, shares: 5, threshold: 3 });
    root = subject.connect({ clock: subject.clock, token: subject.rootToken });
    const capabilities = '{ capabilities = ["create", "read", "update", "delete"] }';
    await root.sys.policies.write('ceremony', `path "${policyPath()}" ${capabilities}`);
    const created = await root.auth.token.create({ policies: ['ceremony'] }, { orphan: true });
    operator = root.withToken(created.client_token);
    await subject.eventually('every node knows the operator', async () => {
      for (const address of operator.nodes) await operator.withNode(address).auth.token.lookupSelf();
      return true;
    });
  });
  afterAll(async () => await subject.stop());

  it('are generated with an operator token that is not root', async () => {
    const token = await generateRootToken(operator, subject.unsealKeys);
    expect(String(token)).toBe('[secret]');
    const created = root.withToken(token);
    expect((await created.auth.token.lookupSelf()).policies).toEqual(['root']);
    await created.auth.token.revokeSelf();
  });

  it('are generated despite one wrong share if enough correct shares are also given', async () => {
    const [one = '', two = '', three = ''] = subject.unsealKeys;
    const shares = [wrongShare(one, two, three), one, two, three];
    const created = root.withToken(await generateRootToken(operator, shares));
    expect((await created.auth.token.lookupSelf()).policies).toEqual(['root']);
    await created.auth.token.revokeSelf();
    const error = await failure(generateRootToken(operator, shares.slice(0, 3)));
    expect(error.code).toBe('SHARES_REJECTED');
  });

  it('are not requested from the server until the holders have entered their shares', async () => {
    const sys = sysKeys(root.withNode((await subject.active()).address));
    const api = target().line === 'vault-1.21' ? sys.generateRoot : sys.generateRootToken;
    const open: boolean[] = [];
    const typed = async function* (): AsyncGenerator<string> {
      for (const share of subject.unsealKeys) {
        open.push((await api.status()).started);
        yield share;
      }
    };
    await root.withToken(await generateRootToken(operator, typed())).auth.token.revokeSelf();
    expect(open).toEqual([false, false, false]);
  });

  it('are generated even if a proxy loses the response to a share', async () => {
    let updates = 0;
    const transport: Transport = async request => {
      const response = await subject.transport(request);
      if (!request.path.endsWith('/update') || ++updates !== 2) return response;
      await response.text();
      return responseOf(502, 'Bad Gateway');
    };
    const through = subject.connect({ clock: subject.clock, token: subject.rootToken, transport });
    await root.withToken(await generateRootToken(through, subject.unsealKeys)).auth.token.revokeSelf();
    expect(updates).toBe(5);
  });

  it('are generated on a retry even if a proxy error hit both the first attempt and its cancellation', async () => {
    let updates = 0;
    let cancels = 0;
    const transport: Transport = async request =>
      (request.path.endsWith('/update') && ++updates === 2) ||
      (request.method === 'DELETE' && ++cancels === 1)
        ? responseOf(502, 'Bad Gateway')
        : await subject.transport(request);
    const through = subject.connect({
      clock: subject.clock,
      token: subject.rootToken,
      transport,
      retry: { attempts: 1 },
    });
    await root.withToken(await generateRootToken(through, subject.unsealKeys)).auth.token.revokeSelf();
    expect({ updates, cancels }).toEqual({ updates: 5, cancels: 2 });
  });

  // With three nodes, a former leader is active again by the third run, and still has its unfinished attempt.
  it.each([1, 2, 3])('are generated if the leader steps down before the last share (run %i)', async () => {
    // By body: a leader that has just stepped down may redirect a share, which is then sent twice.
    const updates = new Set<unknown>();
    const transport: Transport = async request => {
      const isNew = request.path.endsWith('/update') && !updates.has(request.body);
      if (isNew && updates.add(request.body).size === 3) {
        const before = (await subject.active()).address;
        await root.withNode(before).sys.stepDown();
        await subject.eventually(
          'another node leads',
          async () => (await subject.active()).address !== before,
        );
      }
      return await subject.transport(request);
    };
    const through = subject.connect({ clock: subject.clock, token: subject.rootToken, transport });
    await root.withToken(await generateRootToken(through, subject.unsealKeys)).auth.token.revokeSelf();
    expect(updates.size).toBe(6);
  });

  it('are revoked by withRootToken, whether the callback returns or throws', async () => {
    const accessors: string[] = [];
    const work = async (vault: VaultClient): Promise<string> => {
      accessors.push((await vault.auth.token.lookupSelf()).accessor);
      return 'done';
    };
    expect(await withRootToken(operator, subject.unsealKeys, work)).toBe('done');
    const failing = withRootToken(operator, subject.unsealKeys, async vault => {
      await work(vault);
      throw new Error('the work failed');
    });
    await expect(failing).rejects.toThrow('the work failed');
    expect(accessors).toHaveLength(2);
    expect(await findRootTokens(root)).toEqual([]);
  });

  it('are listed by findRootTokens until they are revoked', async () => {
    const created = root.withToken(await generateRootToken(operator, subject.unsealKeys));
    const { accessor } = await created.auth.token.lookupSelf();
    expect(await findRootTokens(root)).toMatchObject([{ accessor, path: 'auth/token/root', ttlSeconds: 0 }]);
    await root.auth.token.revokeAccessor(accessor);
    expect(await findRootTokens(root)).toEqual([]);
  });

  it("are not generated while another operator's attempt is in progress, unless takeOver: true cancels it", async () => {
    const sys = sysKeys(root.withNode((await subject.active()).address));
    const api = target().line === 'vault-1.21' ? sys.generateRoot : sys.generateRootToken;
    await api.start();
    const error = await failure(generateRootToken(operator, subject.unsealKeys));
    expect(error.message).toMatch(/in progress, with 0 of 3 shares.*"takeOver"/);
    const token = await generateRootToken(operator, subject.unsealKeys, { takeOver: true });
    await root.withToken(token).auth.token.revokeSelf();
    expect((await api.status()).started).toBe(false);
  });

  it('are revoked by revokeRootToken only if the admin token that replaces them is an orphan service token without a use limit', async () => {
    const old = root.withToken(await generateRootToken(operator, subject.unsealKeys));
    const as = async (policy: string, orphan: boolean): Promise<VaultClient> => {
      const name = unique('successor');
      await old.sys.policies.write(name, policy);
      const created = await old.auth.token.create({ policies: [name] }, { orphan });
      const successor = root.withToken(created.client_token);
      await subject.eventually('it is known', async () => {
        for (const address of root.nodes) await successor.withNode(address).auth.token.lookupSelf();
        return true;
      });
      return successor;
    };
    const all = 'path "*" { capabilities = ["create", "read", "update", "delete", "list", "sudo"] }';
    const reader = await as('path "secret/*" { capabilities = ["read"] }', true);
    expect((await failure(revokeRootToken(old, { successor: reader }))).message).toMatch(
      /^successor: may change none of its own policies/,
    );
    const child = await as(all, false);
    expect((await failure(revokeRootToken(old, { successor: child }))).message).toMatch(
      /^successor: has a token that is the child of another one/,
    );
    expect((await failure(revokeRootToken(old, { successor: old }))).message).toMatch(
      /has the root token itself/,
    );
    const admin = unique('admin');
    await old.sys.policies.write(admin, all);
    for (const [limit, problem] of [
      [{ num_uses: 1 }, /^successor: /],
      [{ num_uses: 2 }, /^successor: has a token with a limited number of uses/],
      [{ type: 'batch' }, /^successor: has a batch token/],
    ] as const) {
      const created = await old.auth.token.create({ policies: [admin], ...limit }, { orphan: true });
      const successor = root.withToken(created.client_token).withReads('leader');
      expect((await failure(revokeRootToken(old, { successor }))).message).toMatch(problem);
    }
    const stranger = (await sharedNode()).root;
    expect((await failure(revokeRootToken(old, { successor: stranger }))).message).toMatch(
      /^successor: has a token that this cluster does not know/,
    );
    expect((await old.auth.token.lookupSelf()).policies).toEqual(['root']);

    const heir = await as(all, true);
    await revokeRootToken(old, { successor: heir });
    expect((await failure(old.auth.token.lookupSelf())).code).toBe('PERMISSION_DENIED');
    expect((await heir.auth.token.lookupSelf()).orphan).toBe(true);
  });

  it('are not generated without a token except on Vault 1.x, and the error names the policy path and server setting to add', async () => {
    const anonymous = operator.withToken(undefined);
    if (target().id.includes('vault-1.')) {
      const token = await generateRootToken(anonymous, subject.unsealKeys);
      await root.withToken(token).auth.token.revokeSelf();
      return;
    }
    const error = await failure(generateRootToken(anonymous, subject.unsealKeys));
    expect(error.code).toBe('UNSUPPORTED_BY_SERVER');
    expect(error.message).toContain(policyPath());
    expect(error.message).toMatch(
      target().line === 'vault-1.21'
        ? /enable_unauthenticated_access = \["generate-root"\]/
        : /disable_unauthed_generate_root_endpoints = false .* restart it/,
    );
  });
});
