import { execFile } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import {
  findRootTokens,
  rehearseShares,
  rekeyCluster,
  storedShares,
  unsealNode,
} from '../../../src/lifecycle/index.ts';
import { keyFile } from '../../../src/node/keys/key-file.ts';
import { serverBinary } from '../../servers/flavors.ts';
import { startCluster } from '../../servers/index.ts';
import { describeOnServers } from '../../servers/vitest/index.ts';

describeOnServers('a cluster that the CLI initialized', ({ id: flavor }) => {
  it.each(['table', 'json', 'yaml'])(
    'works with unsealNode, rehearseShares and rekeyCluster, given the %s output of operator init',
    async format => {
      await using server = await startCluster({ flavor, storage: 'inmem' });
      const { address } = server.first;
      const { stdout } = await promisify(execFile)(serverBinary(flavor), [
        'operator',
        'init',
        `-address=${address}`,
        `-format=${format}`,
      ]);
      const path = join(server.folder, 'init.txt');
      writeFileSync(path, stdout);

      const printed = await keyFile(path);
      const vault = new VaultClient({ address, token: (await printed.load())?.root_token });
      await unsealNode(vault, stdout.match(/^Unseal Key.*/gm) ?? storedShares(printed));
      expect((await rehearseShares(vault, storedShares(printed))).proven).toHaveLength(5);
      expect(await findRootTokens(vault)).toEqual([]);

      const keyStore = await keyFile(join(server.folder, 'keys.json'));
      await rekeyCluster(vault, {
        backup: false,
        shares: storedShares(printed),
        secret_shares: 3,
        secret_threshold: 2,
        keyStore,
      });
      const mark = {
        clusterId: (await vault.sys.sealStatus()).cluster_id,
        seal: 'shamir',
        shares: 3,
        threshold: 2,
      };
      expect(await keyStore.loadMark?.()).toEqual(mark);
      await printed.saveMark?.(mark);
      expect(readFileSync(path, 'utf8') === stdout).toBe(true);
    },
  );
});
