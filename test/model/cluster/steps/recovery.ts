import * as fc from 'fast-check';
import { type Backup, invariant, type Model, type ShareSet, wasReported } from '../model.ts';
import { namespacePath } from '../namespace.ts';
import { writeSecret } from '../operator.ts';
import { requestLeader } from '../requests.ts';
import { kills, reportOf, runScript, runToEnd, type Script } from '../script.ts';
import { anyOne, pick, type Step, step } from '../step.ts';

/** With auto-unseal the key service decrypts the backup, and the shares are only checked. */
function open({ product, site }: Model, { store }: Script, backup: Backup, { shares }: ShareSet) {
  const seal = backup.seal === 'shamir' ? undefined : site.keyService;
  const namespaceShares =
    backup.namespaceShare === undefined ? {} : { [namespacePath]: [backup.namespaceShare] };
  return product.openSnapshot(() => store.read(backup.name), { shares, seal, namespaceShares });
}

const losses = ['overwritten', 'deleted', 'engine disabled'] as const;

async function lose(model: Model, loss: (typeof losses)[number]): Promise<void> {
  if (loss === 'overwritten') return await writeSecret(model, 'a mistake');
  reportOf(
    await runToEnd(model, ({ vault }) =>
      vault.delete(loss === 'deleted' ? 'secret/app' : 'sys/mounts/secret'),
    ),
  );
}

export const recoverySteps: readonly Step[] = [
  step('open a backup', {
    choices: { which: anyOne, shares: anyOne },
    when: model => model.backups.length > 0,
    async run(model, { which, shares }) {
      const [backup, set] = [pick(model.backups, which), pick(model.sets, shares)];
      const ending = await runScript(model, async script => {
        await using opened = await open(model, script, backup, set);
        return { ...(await opened.prove()), ...(await opened.secrets('secret').get('app')) };
      });
      if (set !== backup.set) {
        model.met('backup rejects other shares');
        return invariant(
          4,
          'code' in ending && /SHARES_REJECTED|INVALID_INPUT/.test(ending.code),
          'a backup accepts shares of another key generation',
        );
      }
      const { ok, data } = reportOf(ending);
      invariant(2, ok && data['value'] === backup.secret, 'a backup does not have the secret of its time');
    },
  }),

  step('recover a secret', {
    choices: { which: anyOne, loss: fc.constantFrom(...losses), kill: kills(8) },
    when: model => model.backups.length > 0,
    async run(model, { which, loss, kill }) {
      const backup = pick(model.backups, which);
      if (backup.set !== model.valid) model.met('recovery across a rekey');
      if (backup.seal !== model.seal) model.met('recovery across a migration');
      await lose(model, loss);
      await using opened = reportOf(
        await runScript(model, script => open(model, script, backup, backup.set)),
      );
      const recover = async (how: { planOnly?: true; overwrite?: true }): Promise<string | undefined> => {
        const plan = { mount: 'secret', path: 'app', ...how };
        reportOf(
          await runToEnd(model, ({ vault }) => model.product.recoverSecrets(vault, opened, plan), kill),
        );
        return (await requestLeader(model, 'secret/app')).data?.value;
      };
      invariant(4, (await recover({ planOnly: true })) !== backup.secret, 'the plan of a recovery writes');
      const value = await recover({});
      invariant(
        4,
        loss !== 'overwritten' || value === model.secret,
        'a recovery overwrites without the overwrite option',
      );
      if (wasReported(model, /pass "overwrite"/)) await recover({ overwrite: true });
      model.secret = backup.secret;
    },
  }),
];
