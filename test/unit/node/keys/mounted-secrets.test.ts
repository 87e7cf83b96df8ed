import { mkdirSync, mkdtempSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { storedShares, unsealNode } from '../../../../src/lifecycle/index.ts';
import { keyFile, shareFiles } from '../../../../src/node/keys/index.ts';
import { needsSymlinks } from '../../../support/needs-program.ts';
import { openCluster } from '../../seal/open-cluster.ts';

function sealedNode() {
  const { fake, vault, keys } = openCluster();
  fake.restart('node2');
  const folder = mkdtempSync(join(tmpdir(), 'secrets-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return { vault: vault.withNode(fake.node('node2').url), keys, folder };
}

it('shareFiles unseals a node with files mounted as Docker secrets', async () => {
  const { vault, keys, folder } = sealedNode();
  for (const [at, end] of ['', '\n', '\r\n'].entries())
    writeFileSync(join(folder, `share-${at + 1}`), keys[at] + end, { mode: 0o444 });
  await unsealNode(vault, shareFiles([1, 2, 3].map(number => join(folder, `share-${number}`))));
  expect((await vault.sys.sealStatus()).sealed).toBe(false);
});

it('keyFile reads a secret through the links of a Kubernetes volume, and writes nothing beside it', async context => {
  needsSymlinks(context);
  const { vault, keys, folder } = sealedNode();
  mkdirSync(join(folder, '..2026'));
  writeFileSync(join(folder, '..2026/keys.json'), JSON.stringify({ keys }), { mode: 0o444 });
  symlinkSync('..2026', join(folder, '..data'));
  symlinkSync('..data/keys.json', join(folder, 'keys.json'));
  const { mtimeMs } = statSync(folder);
  expect((await unsealNode(vault, storedShares(await keyFile(join(folder, 'keys.json'))))).sealed).toBe(
    false,
  );
  expect(statSync(folder).mtimeMs).toBe(mtimeMs);
});
