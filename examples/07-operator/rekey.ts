import { dirname } from 'node:path';
import { type CeremonyEvent, rekeyCluster } from '@org/vault-lifecycle/lifecycle';
import { backupFolder, keyFile, promptShares } from '@org/vault-lifecycle/node';
import { type Command, type Context, exit, type Outcome, positiveInteger } from './command.ts';
import { plain } from './print.ts';

export const rekey: Command = {
  usage: `rekey FILE      generates new key shares and writes them to FILE, with a backup beside it
                  --shares 5 --threshold 3 --no-backup`,
  paths: 1,
  flags: { shares: 'string', threshold: 'string', 'no-backup': 'boolean' },
  run,
};

async function run({ connect, paths: [file = ''], signal, has, value }: Context): Promise<Outcome> {
  const vault = await connect();
  const { t: threshold, storage_type } = await vault.sys.sealStatus({ signal });
  const plan = {
    secret_shares: positiveInteger('--shares', value('shares') ?? '5'),
    secret_threshold: positiveInteger('--threshold', value('threshold') ?? '3'),
    shares: promptShares({ threshold }),
    keyStore: await keyFile(file),
    backup: storage_type === 'raft' && !has('no-backup') && backupFolder(dirname(file)),
  };
  const onEvent = (event: CeremonyEvent) => event.type === 'step' && console.error(plain(event.detail));
  const report = await rekeyCluster(vault, plan, { onEvent, signal });
  if (report.valid === 'old')
    return {
      code: exit.unknown,
      data: report,
      lines: [plain(`The old shares are still valid: ${report.detail}`)],
    };
  // A second run with the same file finds that the first one has finished, and replaces no shares.
  const line = report.previousMark
    ? `The new shares are in ${file}. Hand them out, then delete the file.`
    : `The shares in ${file} are the valid ones.`;
  return { code: report.missedNodes?.length ? exit.warning : exit.fine, data: report, lines: [plain(line)] };
}
