import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { beforeAll, beforeEach, expect, it, onTestFinished } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import { saveSnapshot } from '../../../src/lifecycle/snapshots/save-snapshot.ts';
import { fromEnv } from '../../../src/node/environment/from-env.ts';
import { fileSink } from '../../../src/node/files/snapshot-file.ts';
import { freePort } from '../../servers/free-port.ts';
import { initAndUnseal, startCluster } from '../../servers/index.ts';
import { describeOnServers } from '../../servers/vitest/index.ts';
import { failure } from '../../support/failure.ts';
import { startHttpStandIn } from '../../support/logins/http-stand-in.ts';
import { temporaryFile } from '../../support/logins/temporary-file.ts';
import { needsProgram } from '../../support/needs-program.ts';

/** Starts tinyproxy on loopback. `more` are further lines of its configuration. */
async function startProxy(...more: readonly string[]) {
  const port = await freePort();
  const config = [`Port ${port}`, 'Listen 127.0.0.1', 'Timeout 60', 'LogLevel Info', ...more, ''];
  const child = spawn('tinyproxy', ['-d', '-c', temporaryFile(config.join('\n'))]);
  onTestFinished(() => void child.kill('SIGKILL'));
  let log = '';
  child.stdout.on('data', piece => {
    log += piece;
  });
  await once(child, 'spawn');
  const logged = async (words: string) => await expect.poll(() => log, { timeout: 20_000 }).toContain(words);
  await logged('Accepting connections');
  return { host: `127.0.0.1:${port}`, logged };
}

describeOnServers('requests through tinyproxy', flavor => {
  let environment: Readonly<Record<string, string>>;
  let host: string;
  beforeAll(async () => {
    const cluster = await startCluster({ flavor: flavor.id, tls: true });
    const { address } = cluster.first;
    host = new URL(address).host;
    environment = {
      VAULT_ADDR: address,
      VAULT_CACERT_BYTES: cluster.caPem ?? '',
      VAULT_TOKEN: (await initAndUnseal(cluster)).rootToken,
    };
    return () => cluster.stop();
  });
  beforeEach(context => needsProgram(context, 'tinyproxy'));

  it("carry JSON and a snapshot through a tunnel, with the proxy's password", async () => {
    const proxy = await startProxy('BasicAuth ada sesame');
    const through = (password: string) =>
      new VaultClient(fromEnv({ ...environment, VAULT_PROXY_ADDR: `http://ada:${password}@${proxy.host}` }));
    const vault = through('sesame');
    expect((await vault.auth.token.lookupSelf()).policies).toEqual(['root']);
    await saveSnapshot(vault, fileSink(`${temporaryFile('')}.snap`));
    await proxy.logged(`CONNECT ${host}`);
    const { message } = await failure(through('mistaken').auth.token.lookupSelf());
    expect(message).toMatch(/proxy.*40[17]|40[17].*proxy/);
    expect(message).not.toContain('mistaken');
  });

  it('obey HTTP_PROXY and NO_PROXY for a host name that only the proxy can resolve', async () => {
    await using server = await startHttpStandIn(() => [200, { data: { policies: ['app'] } }]);
    const proxy = await startProxy(`Upstream http ${new URL(server.address).host}`);
    const variables = { VAULT_ADDR: 'http://vault.test:8200', VAULT_TOKEN: 'token', HTTP_PROXY: proxy.host };
    expect((await new VaultClient(fromEnv(variables)).auth.token.lookupSelf()).policies).toEqual(['app']);
    expect(server.requests[0]?.headers).toMatchObject({
      via: expect.stringContaining('tinyproxy'),
      'x-vault-token': 'token',
    });
    expect(fromEnv({ ...variables, NO_PROXY: '.test' }).transport).toBeUndefined();
  });

  it('obey HTTPS_PROXY, unless NO_PROXY names the server', async () => {
    const proxy = await startProxy('BasicAuth ada sesame');
    // 127.0.0.1 never goes through this proxy, so it is written as an IPv6 address.
    const variables = {
      ...environment,
      VAULT_ADDR: `https://${host.replace('127.0.0.1', '[::ffff:7f00:1]')}`,
      VAULT_TLS_SERVER_NAME: 'localhost',
    };
    const lookUp = (more: object) =>
      new VaultClient(fromEnv({ ...variables, ...more })).auth.token.lookupSelf();
    await lookUp({ HTTPS_PROXY: `http://ada:sesame@${proxy.host}` });
    await proxy.logged('CONNECT [::ffff:7f00:1]');
    await failure(lookUp({ HTTPS_PROXY: proxy.host }));
    await lookUp({ HTTPS_PROXY: proxy.host, NO_PROXY: '::ffff:7f00:1' });
  });
});
