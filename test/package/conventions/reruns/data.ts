import { expect } from 'vitest';
import { namespaces } from '../../../../src/engines/index.ts';
import {
  findGoodBackup,
  openSnapshot,
  recoverSecrets,
  rotateSecretId,
  takeBackup,
} from '../../../../src/lifecycle/index.ts';
import { moveFolder } from '../../../../src/secrets/index.ts';
import { responseOf } from '../../../support/response-of.ts';
import { MemoryStore } from '../../../unit/lifecycle/memory-store.ts';
import { briefly, type Operator, type Row, type Site } from './site.ts';

async function recovery(site: Site, beginsWithPlan: boolean): Promise<Operator> {
  const snapshot = await site.snapshot();
  return {
    async run(isRerun) {
      await using backup = await openSnapshot(snapshot, { shares: site.shares });
      const wanted = { mount: 'secret', path: 'app/', to: { path: 'copy/' } };
      return await recoverSecrets(site.vault, backup, { ...wanted, planOnly: beginsWithPlan && !isRerun });
    },
    // Each further version could push an older one out of the secret's history.
    finish: async () => expect((await site.vault.kv('secret').get('copy/db')).metadata.version).toBe(1),
  };
}

export const dataRows: readonly Row[] = [
  {
    advice: 'and repeat the rotation',
    cause: 'the store of a secret ID does not reveal it',
    arrange({ fake, vault }) {
      const login = { role_id: 'app', secret_id: 'old' };
      fake.seed({ approle: { app: login } });
      const plan = { role: 'app', old: { secretId: 'old' }, store() {} };
      return {
        run: async () => ({ detail: (await rotateSecretId(vault, plan)).problem }),
        finish: async () => void (await vault.auth.approle().login(login)),
      };
    },
  },
  {
    advice: 'see "left", then run it again',
    cause: 'the target of a move rejects writes',
    arrange({ fake, vault }) {
      fake.faults.on({ method: 'POST', path: 'secret/data/copy/*' }).respond(500);
      return {
        run: () =>
          moveFolder(vault, {
            from: { mount: 'secret', path: 'app' },
            to: { mount: 'secret', path: 'copy' },
          }),
      };
    },
  },
  {
    advice: 'to write: run it again',
    cause: 'a recovery of secrets was only planned',
    arrange: site => recovery(site, true),
  },
  {
    advice: 'reads do not show what was just written',
    cause: 'reads lag behind a recovery of secrets',
    arrange(site) {
      site.intercept(/^GET .*data\/copy/, () => responseOf(404, '{"errors":[]}'));
      return recovery(site, false);
    },
  },
  {
    advice: 'then delete it again',
    cause: 'the deletion of a namespace does not finish',
    only: 'openbao-2.7',
    async arrange({ fake, vault }) {
      await vault.write('sys/namespaces/team', {});
      fake.faults.on({ method: 'DELETE', path: 'sys/namespaces/team' }).respond(204);
      return { run: () => namespaces(vault).delete('team', briefly) };
    },
  },
  {
    advice: 'the archive ends too early',
    cause: 'each snapshot of a backup is truncated',
    async arrange({ fake, vault }) {
      const store = new MemoryStore();
      const { snapshot } = await takeBackup(vault, store);
      fake.clock.advance('1m');
      fake.faults
        .on({ path: 'sys/storage/raft/snapshot' })
        .corrupt(body => body.subarray(0, body.length / 2));
      return {
        run: () => takeBackup(vault, store),
        finish: async () => expect((await findGoodBackup(store)).manifest.snapshot).toBe(snapshot),
      };
    },
  },
];
