import { expect } from 'vitest';
import type { VaultClient } from '../../../../src/index.ts';
import {
  findRootTokens,
  generateRootToken,
  keyStores,
  type RekeyPlan,
  rehearseShares,
  rekeyCluster,
  unsealNode,
} from '../../../../src/lifecycle/index.ts';
import type { KeyMark } from '../../../../src/seal/key-generation/key-mark.ts';
import { createFakeCluster } from '../../../../src/testing/index.ts';
import { failure } from '../../../support/failure.ts';
import { responseOf } from '../../../support/response-of.ts';
import { envelopeStore, type MemoryStore } from '../../../unit/seal/memory-store.ts';
import { briefly, type Operator, type Row, type Site, scheme } from './site.ts';

const update = /^P.*\/(?:rekey|rotate\/root|generate-root(?:-token)?)\/update/;
const verify = /^P.*\/verify/;
const reset = (): Error => Object.assign(new Error('socket hang up'), { code: 'ECONNRESET' });

/** Takes an empty store whenever a run says so, and keeps the others. */
function rekey(site: Site, plan: Partial<RekeyPlan> = {}): Operator {
  let { keyStore = site.addStore() } = plan;
  return {
    run: () =>
      rekeyCluster(site.vault, { backup: false, ...scheme, shares: site.shares, ...plan, keyStore }, briefly),
    follow(said) {
      if (said.includes('empty key store')) keyStore = site.addStore();
    },
  };
}

/** Leaves a rekey pending whose new shares are in the store, as a killed process does. */
async function killBeforeVerification(site: Site, keyStore: MemoryStore): Promise<void> {
  site.intercept(/./, (_, send) => (keyStore.keys === undefined ? send() : Promise.reject(reset())));
  await failure(rekey(site, { keyStore }).run(false));
  site.removeCause();
}

function restartDuringVerification(site: Site): Operator {
  site.intercept(verify, async (id, send) => {
    site.fake.restart(id);
    await site.unseal(id);
    site.fake.clock.advance('30s');
    return await send();
  });
  return rekey(site);
}

function withExpiringToken(
  site: Site,
  ceremony: (vault: VaultClient, options: { takeOver: boolean }) => Promise<unknown>,
): Operator {
  site.intercept(update, (_, send) => {
    site.fake.clock.advance('2m');
    return send();
  });
  return {
    async run(takeOver) {
      const { client_token } = await site.vault.auth.token.create({ ttl: '1m' });
      return await ceremony(site.vault.withToken(client_token), { takeOver });
    },
  };
}

function unsealStandby(site: Site): Operator {
  site.fake.restart('node3');
  return { run: () => unsealNode(site.node('node3').vault, site.shares, { timeoutMs: 2000 }) };
}

export const keyRows: readonly Row[] = [
  {
    advice: 'can try the shares before it has the new key',
    cause: 'a node seals itself after each unseal',
    arrange(site) {
      site.rewrite(/sys\/unseal/, (id, { sealed }) => {
        if (!sealed) site.fake.seal(id);
        return { sealed: true };
      });
      return unsealStandby(site);
    },
  },
  {
    advice: 'someone reset the attempt meanwhile',
    cause: 'someone resets each unseal',
    arrange(site) {
      site.intercept(/sys\/unseal/, (id, send) =>
        site.direct(id).write('sys/unseal', { reset: true }).then(send),
      );
      return unsealStandby(site);
    },
  },
  {
    advice: 'run the same plan with "takeOver"',
    cause: 'the token expires during each rekey',
    arrange(site) {
      const plan = { backup: false as const, ...scheme, shares: site.shares, keyStore: site.addStore() };
      return withExpiringToken(site, (vault, options) => rekeyCluster(vault, plan, options));
    },
  },
  {
    advice: 'This call has changed no share. Log in again',
    cause: 'the token expires during each rehearsal',
    arrange: site => withExpiringToken(site, (vault, options) => rehearseShares(vault, site.shares, options)),
  },
  {
    advice: 'No root token was generated',
    cause: 'the token expires during each generation of a root token',
    arrange: site =>
      withExpiringToken(site, (vault, options) => generateRootToken(vault, site.shares, options)),
  },
  {
    advice: 'There may be a root token now that nobody has',
    cause: 'each response with a new root token is lost',
    arrange(site) {
      site.rewrite(update, (_, body) => {
        if (Object(body['data'] ?? body).complete) throw reset();
        return false;
      });
      return {
        run: () => generateRootToken(site.vault, site.shares),
        finish: async () => expect(await findRootTokens(site.vault)).toHaveLength(3),
      };
    },
  },
  {
    advice: 'The rekey may be unfinished',
    cause: 'the network fails whenever new shares have become valid',
    arrange(site) {
      let isCut = false;
      site.rewrite(verify, (_, body) => {
        isCut ||= Object(body['data'] ?? body).complete === true;
        if (isCut) throw reset();
        return false;
      });
      site.intercept(/./, (_, send) => (isCut ? Promise.reject(reset()) : send()));
      return {
        run: rekey(site).run,
        follow() {
          isCut = false;
        },
      };
    },
  },
  {
    advice: 'another rekey has changed the threshold',
    cause: 'the server needs more shares than it has announced',
    arrange(site) {
      site.rewrite(update, (_, { data }) =>
        data ? { data: { ...data, complete: false } } : { complete: false },
      );
      return rekey(site);
    },
  },
  {
    advice: 'before the new shares became valid',
    cause: 'the leader restarts during each verification of new shares',
    arrange: restartDuringVerification,
  },
  {
    advice: 'Keep all shares, and run the rekey again',
    cause: 'a gateway fails each verification of new shares',
    arrange(site) {
      site.intercept(verify, () => responseOf(502, ''));
      return rekey(site);
    },
  },
  {
    advice: 'are not valid for the cluster: they are from',
    cause: 'the store has the shares of a rekey that a restart has ended',
    async arrange(site) {
      const operator = restartDuringVerification(site);
      await operator.run(false);
      return operator;
    },
  },
  {
    advice: 'is not empty and may hold these shares',
    cause: 'the store has too few shares to tell whose they are',
    arrange(site) {
      const keyStore = site.addStore();
      keyStore.keys = { keys: site.shares.slice(0, 1), keys_base64: [] };
      return rekey(site, { keyStore });
    },
  },
  {
    advice: 'Repair the store and run this again',
    cause: 'the store of a pending rekey fails',
    async arrange(site) {
      const keyStore = site.addStore();
      await killBeforeVerification(site, keyStore);
      keyStore.fails = 'before';
      return rekey(site, { keyStore });
    },
  },
  {
    advice: 'the server rejected "newShares"',
    cause: "holders enter another cluster's shares for a pending rekey",
    async arrange(site) {
      const keyStore = site.addStore(envelopeStore());
      const marks: KeyMark[] = [];
      keyStore.saveMark = async mark => void marks.push(mark);
      keyStore.loadMark = async () => marks.at(-1);
      delete keyStore.loadChecks;
      await killBeforeVerification(site, keyStore);
      return rekey(site, {
        keyStore,
        newShares: createFakeCluster({ seed: 2 }).initAndUnseal({ shares: 3, threshold: 2 }).keys,
      });
    },
  },
  {
    advice: 'save the same keys again',
    cause: 'one of two stores fails',
    arrange(site) {
      const keys = { keys: site.shares, keys_base64: [] };
      site.shares = [];
      const both = keyStores([
        site.addStore(),
        Object.assign(site.addStore(), { name: 'full', fails: 'before' }),
      ]);
      return { run: () => both.save(keys) };
    },
  },
  {
    advice: 'run this again when the leader is stable',
    cause: 'the leader keeps changing after a rotation of the keyring',
    arrange(site) {
      const onProgress = (): void => {
        site.fake.clock.advance('1m');
        site.fake.elect(site.fake.node('node1').active ? 'node2' : 'node1');
      };
      const plan = {
        backup: false as const,
        ...scheme,
        shares: site.shares,
        keyStore: site.addStore(),
        compromised: true,
      };
      return { run: () => rekeyCluster(site.vault, plan, { onProgress }) };
    },
  },
  {
    advice: 'rekey again with "compromised"',
    cause: 'the old shares may be in the wrong hands',
    arrange: site => ({
      run: compromised =>
        rekey(site, { compromised, shares: site.stores.at(-1)?.keys?.keys ?? site.shares }).run(false),
    }),
  },
];
