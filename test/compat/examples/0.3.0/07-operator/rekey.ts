import { type CeremonyEvent, rekeyCluster } from '@org/vault-lifecycle/lifecycle';
import { keyFile, promptShares } from '@org/vault-lifecycle/node';
import { type Command, type Context, exit, type Outcome, wholeNumber } from './command.ts';
import { plain } from './print.ts';

export const rekey: Command = {
  usage: `rekey FILE      makes new key shares and writes them to FILE
                  --shares 5 --threshold 3`,
  paths: 1,
  flags: { shares: 'string', threshold: 'string' },
  run,
};

async function run({ vault, paths: [file = ''], signal, value }: Context): Promise<Outcome> {
  const plan = {
    secret_shares: wholeNumber('--shares', value('shares') ?? '5'),
    secret_threshold: wholeNumber('--threshold', value('threshold') ?? '3'),
    shares: promptShares({ threshold: (await vault.sys.sealStatus({ signal })).t }),
    keyStore: await keyFile(file),
  };
  const onEvent = (event: CeremonyEvent) => event.type === 'step' && console.error(plain(event.detail));
  const report = await rekeyCluster(vault, plan, { onEvent, signal });
  if (report.valid === 'old') throw new Error(`the old shares are still the valid ones: ${report.detail}`);
  const lines = [
    `The new shares are in ${plain(file)}. Hand them out, then delete the file.`,
    'Keep the old shares for as long as you keep older backups.',
  ];
  return { code: exit.fine, data: report, lines };
}
