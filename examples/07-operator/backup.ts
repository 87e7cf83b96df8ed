import { takeBackup } from '@org/vault-lifecycle/lifecycle';
import { backupFolder } from '@org/vault-lifecycle/node';
import { type Command, type Context, exit, type Outcome } from './command.ts';

export const backup: Command = {
  usage: 'backup DIR      saves and verifies a snapshot',
  paths: 1,
  run,
};

async function run({ connect, paths: [folder = ''], signal }: Context): Promise<Outcome> {
  const vault = await connect();
  const manifest = await takeBackup(vault, backupFolder(folder), { signal });
  return { code: exit.fine, data: manifest, lines: [`Saved and verified ${manifest.snapshot}`] };
}
