import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { writeSheets } from '../../../../examples/05-paper-sheets.ts';
import { VaultClient } from '../../../../src/client.ts';
import { bootstrapCluster, rehearseShares, unsealNode } from '../../../../src/lifecycle/index.ts';
import { holderFiles } from '../../../../src/node/index.ts';
import { createFakeCluster } from '../../../../src/testing/index.ts';
import { movingClock } from '../../../support/moving-clock.ts';
import { needsProgram } from '../../../support/needs-program.ts';
import { AgeKey } from './age/age-tool.ts';
import { scanPrograms, scanSheet } from './scan-sheet.ts';
import { keyboard, openWithPassphrase } from './terminal.ts';

it('a holder can unseal with only a printout of their encrypted share and its passphrase', async context => {
  needsProgram(context, 'age', 'python3', ...scanPrograms);
  const [folder, key] = [mkdtempSync(join(tmpdir(), 'paper-')), new AgeKey()];
  context.onTestFinished(() => {
    rmSync(folder, { recursive: true });
    key.remove();
  });
  const fake = createFakeCluster({ nodes: 1 });
  const vault = new VaultClient({
    address: fake.node('node1').url,
    transport: fake.transport,
    clock: movingClock(fake),
  });
  const passphrase = 'Grüße aus Ko\u0308ln 🔑';
  const holders = [
    { name: 'Alice', age: key.recipient },
    { name: 'Zoë <R&D>', passphrase: true },
  ];
  const terminal = keyboard(`${passphrase}\r`, `${passphrase}\r`);
  const keyStore = holderFiles(folder, holders, { threshold: 2, rootTokenTo: 'Zoë <R&D>', ...terminal });
  await bootstrapCluster([{ id: 'node1', vault }], { keyStore, init: keyStore.init });

  const [, sheet = '', ...others] = writeSheets(folder);
  expect(others).toEqual([]);
  const share = await openWithPassphrase(await scanSheet(sheet), passphrase);
  expect(readFileSync(sheet, 'utf8')).toContain('Zoë &lt;R&amp;D>');
  expect(readFileSync(sheet, 'utf8')).not.toContain(share);

  const shares = [share, key.open(join(folder, 'key-share-Alice.age'))];
  const token = await openWithPassphrase(join(folder, 'root-token-Zoë-R-D.age'), passphrase);
  expect((await rehearseShares(vault.withToken(token), shares)).proven).toHaveLength(2);
  fake.restart('node1');
  expect((await unsealNode(vault, shares)).sealed).toBe(false);
});
