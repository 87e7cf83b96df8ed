/** The recipes of docs/logins.md for command-line tools, each as a process with its own home folder. */
import { mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { VaultClient } from '../../../src/index.ts';
import { initAndUnseal, startCluster } from '../../servers/index.ts';
import { run } from '../../servers/run-command.ts';
import { blockOf } from './shop.ts';

it.each(['openbao-2.7.2', 'vault-2.0.1'] as const)(
  'a command-line program uses ~/.vault-token, and fails fast if the server is sealed or down, on %s',
  { retry: 0 },
  async flavor => {
    const HOME = mkdtempSync(join(tmpdir(), 'home-'));
    onTestFinished(() => rmSync(HOME, { recursive: true }));
    const cluster = await startCluster({ flavor, storage: 'inmem' });
    onTestFinished(() => cluster.stop());
    const { address } = cluster.first;
    const root = new VaultClient({ address, token: (await initAndUnseal(cluster)).rootToken });
    await root.sys.auth.enable('userpass', { type: 'userpass' });
    await root.write('auth/userpass/users/ada', { password: 'for-the-test' });

    async function command(code: string): Promise<string> {
      const file = join(HOME, 'command.mts');
      writeFileSync(
        file,
        `import { VaultClient } from '@org/vault-lifecycle';
        import { userpass } from '@org/vault-lifecycle/auth/methods';
        let retries = 0;
        const vault = new VaultClient({ address: '${address}', onEvent: ({ type }) => (retries += +(type === 'retry')) });
        process.on('uncaughtException', error => console.log(error.code, retries));
        ${code}`,
      );
      return (await run(process.execPath, ['--import', 'tsx', file], { env: { HOME } })).output;
    }
    const whoAmI = `${blockOf('docs/logins.md', 'openWithinMs: 0')}
      console.log((await session.vault.auth.token.lookupSelf()).display_name);`;
    const logIn = blockOf('docs/logins.md', 'currentToken').replace(
      "oidc({ role: 'developer' })",
      "userpass({ username: 'ada', password: 'for-the-test' })",
    );

    expect(await command(whoAmI)).toBe('CREDENTIALS_REJECTED 0');
    expect(await command(logIn)).toBe('');
    expect(statSync(join(HOME, '.vault-token')).mode & 0o777).toBe(0o600);
    expect(await command(whoAmI)).toBe('userpass-ada');
    await root.write('sys/seal', {});
    expect(await command(whoAmI)).toBe('SEALED 0');
    expect(await command(logIn)).toBe('SEALED 0');
    await cluster.first.stop();
    expect(await command(whoAmI)).toBe('NETWORK 0');
    expect(await command(logIn)).toMatch(/^NETWORK [0-3]$/);
  },
);
