import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { writeSheets } from '../../../examples/05-paper-sheets.ts';
import { VaultClient } from '../../../src/client.ts';
import { rehearseShares, rekeyCluster, unsealNode } from '../../../src/lifecycle/index.ts';
import { holderFiles, promptShares, readHolderList } from '../../../src/node/index.ts';
import { startCluster } from '../../servers/index.ts';
import { describeOnServers } from '../../servers/vitest/index.ts';
import { needsProgram } from '../../support/needs-program.ts';
import { AgeKey } from '../../unit/node/keys/age/age-tool.ts';
import { programOf } from '../../unit/node/keys/manual-program.ts';
import { scanPrograms, scanSheet } from '../../unit/node/keys/scan-sheet.ts';
import { keyboard, openWithPassphrase, runOnTerminal } from '../../unit/node/keys/terminal.ts';

const tsx = fileURLToPath(new URL('../../../node_modules/.bin/tsx', import.meta.url));

describeOnServers('a key holder whose share is encrypted with a passphrase', flavor => {
  it('can take part in a bootstrap, rehearseShares and a rekey, and unseal with a printed share', {
    timeout: 600_000,
  }, async context => {
    needsProgram(context, 'age', 'python3', ...scanPrograms);
    await using cluster = await startCluster({ flavor: flavor.id });
    const { address } = cluster.first;
    const key = new AgeKey();
    context.onTestFinished(() => key.remove());
    const at = (...names: string[]): string => join(cluster.folder, ...names);

    writeFileSync(
      at('bootstrap.mts'),
      `import { VaultClient } from '${new URL('../../../src/index.ts', import.meta.url)}';
      process.chdir('${cluster.folder}');
      const nodes = [{ id: 'node1', vault: new VaultClient({ address: '${address}' }) }], plan = {};
      ${programOf('passphrase: true').replace('age1…', key.recipient).replace("'nobody'", "'Alice'")}`,
    );
    const session = await runOnTerminal(
      [tsx, at('bootstrap.mts')],
      ['Bob, choose', 'canary of Bob ä\u007fö\r'],
      ['Bob, type it again', 'canary of Bob ö\r'],
      ['Carol, choose', 'canary of Carol\r'],
      ['Carol, type it again', 'canary of Carol\r'],
    );
    expect(session, session.shown).toMatchObject({ code: 0, echoes: true, left: 0 });
    expect(session.shown).not.toContain('canary');

    const vault = new VaultClient({ address, token: key.open(at('envelopes/root-token-Alice.age')).trim() });
    const shares = [
      key.open(at('envelopes/key-share-Alice.age')).trim(),
      await openWithPassphrase(at('envelopes/key-share-Bob.age'), 'canary of Bob ö'),
      await openWithPassphrase(at('envelopes/key-share-Carol.age'), 'canary of Carol'),
    ];
    const list = await readHolderList(at('envelopes/holders.json'));
    const pasted = shares.map(share => `${share}\r`);
    const { proven } = await rehearseShares(vault, promptShares({ ...list, ...keyboard(...pasted) }));
    expect(proven).toEqual(['Alice', 'Bob', 'Carol']);

    const terminal = keyboard('canary of Dan\r', 'canary of Dan\r', ...pasted);
    const holders = [
      { name: 'Alice', age: key.recipient },
      { name: 'Dan', passphrase: true },
    ];
    const keyStore = holderFiles(at('second'), holders, { threshold: 2, rootTokenTo: 'nobody', ...terminal });
    const opened: string[] = [];
    async function* fromPaper() {
      const [ofAlice = '', ofDan = ''] = writeSheets(at('second'));
      opened.push(
        key.open(await scanSheet(ofAlice)),
        await openWithPassphrase(await scanSheet(ofDan), 'canary of Dan'),
      );
      yield* opened;
    }
    const plan = {
      backup: false as const,
      ...keyStore.init,
      keyStore,
      shares: promptShares({ ...list, ...terminal }),
      newShares: fromPaper(),
    };
    expect((await rekeyCluster(vault, plan)).valid).toBe('new');
    await expect(openWithPassphrase(at('second/key-share-Dan.age'), 'canary of Carol')).rejects.toThrow(
      'incorrect passphrase',
    );

    await cluster.first.restart();
    expect((await unsealNode(vault, opened)).sealed).toBe(false);
  });
});
