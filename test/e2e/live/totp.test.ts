/** The fake has no TOTP engine, so this program of the manual runs only on real servers. */
import { expect, it } from 'vitest';
import { api } from '../../../src/api/index.ts';
import { VaultClient } from '../../../src/index.ts';
import { outputOf } from '../../package/examples/migration-pages.ts';
import { editedProgram } from '../../package/examples/run-on-fake.ts';
import { initAndUnseal, startCluster } from '../../servers/index.ts';
import { describeOnServers } from '../../servers/vitest/index.ts';

const opening = `
  import { VaultClient } from '@org/vault-lifecycle';
  import { fromEnv } from '@org/vault-lifecycle/node';
  const vault = new VaultClient(fromEnv());`;

describeOnServers('the TOTP program of docs/engines.md', flavor => {
  it('enrolls a user and accepts a code, while a wrong code is not valid and a used one throws', async () => {
    await using cluster = await startCluster({ flavor: flavor.id, storage: 'inmem' });
    const { rootToken: token } = await initAndUnseal(cluster);
    const { address } = cluster.first;
    const program = editedProgram('engines.md', "'totp'", {});
    const output = await outputOf(
      { language: 'ts', code: `${opening}\n${program}\nconsole.log(code);` },
      { folder: cluster.folder, env: { VAULT_ADDR: address, VAULT_TOKEN: token } },
    );
    const [url, valid, code = ''] = output.split('\n');
    expect(url).toMatch(/^otpauth:\/\/totp\/Shop:ada@example\.com\?.*secret=\w+/);
    expect(valid).toBe('true');

    const totp = api(new VaultClient({ address, token }), 'totp');
    const check = (code: string) => totp.write('code/{name}', { name: 'ada', code });
    await expect(check(code)).rejects.toMatchObject({ code: 'INVALID_REQUEST' });
    const wrong = code.replace(/^\d/, digit => String((Number(digit) + 1) % 10));
    expect((await check(wrong)).data.valid).toBe(false);
  });
});
