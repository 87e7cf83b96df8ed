import fc from 'fast-check';
import { askLeader } from '../ask.ts';
import { type Backup, type Life, law, type ShareSet, wasTold } from '../model.ts';
import { writeSecret } from '../operator.ts';
import { kills, reportOf, runScript, runToEnd, type Script } from '../script.ts';
import { anyOne, pick, type Step, step } from '../step.ts';

/** With auto-unseal the key service opens it, and the shares are only checked. */
function open({ product, site }: Life, { store }: Script, backup: Backup, { shares }: ShareSet) {
  const seal = backup.seal === 'shamir' ? undefined : site.keyService;
  return product.openSnapshot(() => store.read(backup.name), { shares, seal });
}

const losses = ['overwritten', 'deleted', 'engine disabled'] as const;

async function lose(life: Life, loss: (typeof losses)[number]): Promise<void> {
  if (loss === 'overwritten') return await writeSecret(life, 'a mistake');
  reportOf(
    await runToEnd(life, ({ vault }) =>
      vault.delete(loss === 'deleted' ? 'secret/app' : 'sys/mounts/secret'),
    ),
  );
}

export const recoverySteps: readonly Step[] = [
  step('open a backup', {
    choices: { which: anyOne, shares: anyOne },
    when: life => life.backups.length > 0,
    async run(life, { which, shares }) {
      const [backup, set] = [pick(life.backups, which), pick(life.sets, shares)];
      const ending = await runScript(life, async script => {
        await using opened = await open(life, script, backup, set);
        return { ...(await opened.prove()), ...(await opened.secrets('secret').get('app')) };
      });
      if (set !== backup.set) {
        life.met('backup refuses other shares');
        return law(
          4,
          'code' in ending && /SHARES_REJECTED|INVALID_INPUT/.test(ending.code),
          'a backup opens with shares of another time',
        );
      }
      const { ok, data } = reportOf(ending);
      law(2, ok && data['value'] === backup.secret, 'a backup does not have the secret of its time');
    },
  }),

  step('recover a secret', {
    choices: { which: anyOne, loss: fc.constantFrom(...losses), kill: kills(8) },
    when: life => life.backups.length > 0,
    async run(life, { which, loss, kill }) {
      const backup = pick(life.backups, which);
      if (backup.set !== life.valid) life.met('recovery across a rekey');
      if (backup.seal !== life.seal) life.met('recovery across a migration');
      await lose(life, loss);
      await using opened = reportOf(await runScript(life, script => open(life, script, backup, backup.set)));
      const recover = async (how: { planOnly?: true; overwrite?: true }): Promise<string | undefined> => {
        const plan = { mount: 'secret', path: 'app', ...how };
        reportOf(await runToEnd(life, ({ vault }) => life.product.recoverSecrets(vault, opened, plan), kill));
        return (await askLeader(life, 'secret/app')).data?.value;
      };
      law(4, (await recover({ planOnly: true })) !== backup.secret, 'the plan of a recovery writes');
      const value = await recover({});
      law(4, loss !== 'overwritten' || value === life.secret, 'a recovery overwrites without being told to');
      if (wasTold(life, /pass "overwrite"/)) await recover({ overwrite: true });
      life.secret = backup.secret;
    },
  }),
];
