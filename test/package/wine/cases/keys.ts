import { deepEqual, equal } from 'node:assert/strict';
import { mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type ServerNode, startCluster, unsealWith } from '../../../servers/index.ts';
import type { Cases, WineProject } from '../wine-project.ts';

export const keys: Cases = {
  'a key file in a folder unseals its server, and is never overwritten': project =>
    checkKeyFile(project, 'safe\\', createFolder(project, 'safe')),
  "a key file at a drive's root unseals its server, and is never overwritten": project =>
    checkKeyFile(project, 'K:\\', project.wine.addDrive('k')),
  'envelopes in a new folder open with age, and unseal their server': project =>
    checkEnvelopes(project, 'new\\safe\\', join(project.folder, 'new', 'safe')),
  "envelopes at a drive's root open with age, and unseal their server": project =>
    checkEnvelopes(project, 'L:\\', project.wine.addDrive('l')),
};

async function checkKeyFile(project: WineProject, windowsFolder: string, folder: string): Promise<void> {
  await using cluster = await startCluster();
  const env = { VAULT_ADDR: cluster.first.address };
  await project.runProgram('key-file', { args: [`${windowsFolder}keys.json`], env });
  await restartAndUnseal(cluster.first, JSON.parse(readFileSync(join(folder, 'keys.json'), 'utf8')).keys);
}

async function checkEnvelopes(project: WineProject, windowsFolder: string, folder: string): Promise<void> {
  await using cluster = await startCluster();
  const names = ['Alice', 'Bob'];
  const forEachHolder = (line: (name: string) => string): Promise<string[]> =>
    Promise.all(names.map(async name => (await project.run(line(name))).trim()));
  await forEachHolder(name => `age-keygen -o ${name}.key`);
  const recipients = await forEachHolder(name => `age-keygen -y ${name}.key`);
  const env = { VAULT_ADDR: cluster.first.address };
  await project.runProgram('envelopes', { args: [`${windowsFolder}envelopes`, ...recipients], env });
  deepEqual(readdirSync(folder), ['envelopes']);
  const shares = await forEachHolder(
    name => `age -d -i ${name}.key '${folder}/envelopes/key-share-${name}.age'`,
  );
  await restartAndUnseal(cluster.first, shares);
}

async function restartAndUnseal(node: ServerNode, shares: readonly string[]): Promise<void> {
  equal(shares.length, 2);
  await node.kill();
  await node.start();
  await unsealWith(node, shares);
}

function createFolder(project: WineProject, name: string): string {
  const folder = join(project.folder, name);
  mkdirSync(folder);
  return folder;
}
