/** Runs the page's command for each real server. `package/examples/getting-started.slow.ts` follows the whole page. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { VaultClient } from '../../../src/index.ts';
import { blockOf } from '../../package/examples/migration-pages.ts';
import { serverBinary } from '../../servers/flavors.ts';
import { freePort } from '../../servers/free-port.ts';
import { waitUntil } from '../../servers/index.ts';
import { describeOnServers } from '../../servers/vitest/index.ts';
import { testFolder } from '../../unit/audit/logs.ts';

describeOnServers('the server command of docs/getting-started.md', flavor => {
  it('starts a dev server with the token root, and keeps ~/.vault-token', async () => {
    const [binary, HOME] = [serverBinary(flavor.id), testFolder()];
    const commands = blockOf('getting-started.md', '## Start a dev server').code.split('\n');
    const [, ...flags] = commands.find(line => line.startsWith(`${basename(binary)} `))?.split(' ') ?? [];
    const tokenFile = join(HOME, '.vault-token');
    writeFileSync(tokenFile, 'the token of the reader');

    const host = `127.0.0.1:${await freePort()}`;
    const server = spawn(binary, [...flags, `-dev-listen-address=${host}`], { env: { HOME } });
    const closed = once(server, 'close');
    onTestFinished(async () => {
      server.kill();
      await closed;
    });
    let output = '';
    for (const stream of [server.stdout, server.stderr])
      stream.on('data', chunk => {
        output += chunk;
      });
    // The server stores its token before it prints it.
    await waitUntil('the server has printed its token', async () => output.includes('Root Token: root'));

    const vault = new VaultClient({ address: `http://${host}`, token: 'root' });
    expect((await vault.sys.mounts.list())['secret/']?.options).toEqual({ version: '2' });
    expect(readFileSync(tokenFile, 'utf8')).toBe('the token of the reader');
  });
});
