import { deepEqual } from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { extname, join } from 'node:path';
import { startServer } from '../server.ts';
import type { Cases, WineProject } from '../wine-project.ts';

export const backups: Cases = {
  'backups in a new folder are saved, pruned and restored': project =>
    checkBackups(project, 'new\\backups', join(project.folder, 'new', 'backups')),
  "backups at a drive's root are saved, pruned and restored": project =>
    checkBackups(project, 'M:\\', project.wine.addDrive('m')),
};

async function checkBackups(project: WineProject, windowsFolder: string, folder: string): Promise<void> {
  // A restore would disturb the server that the other tests share.
  await using server = await startServer();
  const env = { ...server.env, VAULT_TOKEN: server.rootToken };
  await project.runProgram('backups', { args: [windowsFolder], env });
  deepEqual(readdirSync(folder).map(extname).sort(), ['.json', '.snap']);
  deepEqual((await server.vault.kv('secret').get('app/db')).data, { user: 'backed up' });
}
