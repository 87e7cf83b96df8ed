/** The manual's programs for command-line tools and its table of commands, beside the real `vault` and `bao`. */
import { type ChildProcess, execFile } from 'node:child_process';
import { mkdtempSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { buildSync } from 'esbuild';
import { expect, it, onTestFinished } from 'vitest';
import { VaultClient } from '../../../src/index.ts';
import { cliToken } from '../../../src/node/index.ts';
import { serverBinary } from '../../servers/flavors.ts';
import { type FlavorId, initAndUnseal, startCluster, waitUntil } from '../../servers/index.ts';
import { describeOnServer } from '../../servers/vitest/index.ts';
import { startOidcProvider } from '../../support/logins/oidc-stand-in.ts';
import { blockOf } from './shop.ts';

/** Like most helpers, it keeps one token for each address. */
const helper = `#!/bin/sh
file="$HOME/token-of-\${VAULT_ADDR##*:}"
case $1 in
  get) cat "$file" 2>/dev/null || true ;;
  store) cat > "$file" ;;
  erase) rm -f "$file" ;;
esac`;

/** Starts a server for a user with an empty home directory. */
async function startUser(flavor: FlavorId) {
  const cluster = await startCluster({ flavor, storage: 'inmem' });
  onTestFinished(() => cluster.stop());
  const { address } = cluster.first;
  const { rootToken, keys } = await initAndUnseal(cluster, { shares: 3, threshold: 3 });
  const home = mkdtempSync(join(cluster.folder, 'home-'));
  const env: NodeJS.ProcessEnv = { HOME: home, PATH: process.env.PATH, VAULT_ADDR: address };
  const run = (file: string, args: string[], onStart?: (child: ChildProcess) => unknown) =>
    new Promise<string>(resolve => {
      const child = execFile(file, args, { env }, (error, out, err) =>
        resolve((out || (error ? err : '')).trim()),
      );
      onTestFinished(() => void child.kill('SIGKILL'));
      onStart?.(child);
    });
  return {
    cluster,
    rootToken,
    keys,
    home,
    env,
    root: new VaultClient({ address, token: rootToken }),
    cli: (words: string) => run(serverBinary(flavor), words.split(' ')),
    /** Runs `code` with the manual's client. Returns what it prints, or the code of its error. */
    program(code: string, onStart?: (child: ChildProcess) => unknown) {
      const contents = `process.on('uncaughtException', error => console.log(error.code));
        ${blockOf('docs/logins.md', 'cliToken().get()')}
        ${code.replace('import { cliToken,', 'import {')}`;
      const outfile = join(cluster.folder, 'program.mjs');
      const stdin = { contents, loader: 'ts', resolveDir: process.cwd() } as const;
      buildSync({ stdin, outfile, bundle: true, format: 'esm', platform: 'node' });
      return run(process.execPath, [outfile], onStart);
    },
  };
}

const whoAmI = 'console.log((await vault.auth.token.lookupSelf()).display_name);';
const lookUp = 'read -field=display_name auth/token/lookup-self';

for (const id of ['openbao-2.7.2', 'vault-2.0.1'] as const) {
  describeOnServer(id, 'a command-line tool', ({ product }) => {
    const setUps: [name: string, config: string, variable: string, stored: RegExp][] = [
      ['the token file', '', '', /^\.vault-token$/],
      ['a helper', product === 'vault' ? '.vault' : '.bao', '', /^token-of-\d+$/],
      ['a helper in VAULT_CONFIG_PATH', 'custom', 'VAULT_CONFIG_PATH', /^token-of-\d+$/],
    ];
    if (product === 'openbao') setUps.push(['BAO_TOKEN_PATH', '', 'BAO_TOKEN_PATH', /^custom$/]);

    it.each(setUps)('shares its login with the real CLI through %s', async (_, config, variable, stored) => {
      const { cluster, root, home, env, cli, program } = await startUser(id);
      writeFileSync(join(cluster.folder, 'helper'), helper, { mode: 0o700 });
      if (config) writeFileSync(join(home, config), `token_helper = "${cluster.folder}/helper"\n`);
      if (variable) env[variable] = join(home, 'custom');
      const tokenOf = async (display_name: string) =>
        (await root.auth.token.create({ display_name })).client_token;
      const users = () => Promise.all([program(whoAmI), cli(lookUp)]);
      const files = () => readdirSync(home).filter(name => name !== config && name !== '.cache');

      await cli(`login -no-print ${await tokenOf('theirs')}`);
      expect(await users()).toEqual(['token-theirs', 'token-theirs']);
      await cliToken(env).store(await tokenOf('ours'));
      expect(await users()).toEqual(['token-ours', 'token-ours']);
      expect(files()).toEqual([expect.stringMatching(stored)]);
      env.VAULT_TOKEN = await tokenOf('variable');
      expect(await users()).toEqual(['token-variable', 'token-variable']);
      await cliToken(env).erase();
      env.VAULT_TOKEN = '';
      expect(await users()).toEqual(['PERMISSION_DENIED', expect.stringContaining('Code: 403')]);
      expect(files()).toEqual([]);
    });

    it('logs in with OIDC, throws ABORTED on Ctrl-C, and reports a server that is sealed or down', async () => {
      const { cluster, root, rootToken, env, cli, program } = await startUser(id);
      await using provider = await startOidcProvider();
      await root.sys.auth.enable('oidc', { type: 'oidc' });
      const client = { oidc_client_id: 'vault', oidc_client_secret: 'example' };
      await root.write('auth/oidc/config', { oidc_discovery_url: provider.address, ...client });
      const writeRole = blockOf('docs/logins.md', 'auth/oidc/role/developer');
      env.VAULT_TOKEN = rootToken;
      await cli(writeRole.replaceAll(/^vault |\\\n +/g, '').trim());
      delete env.VAULT_TOKEN;
      const logIn = (onLink = (link: string, _: ChildProcess): unknown => fetch(link)) =>
        program(blockOf('docs/logins.md', 'currentToken').replace("'developer'", '$&, port: 0'), child =>
          child.stderr?.once('data', text => onLink(/http\S+/.exec(text)![0], child)),
        );

      expect(await logIn((_, child) => child.kill('SIGINT'))).toBe('ABORTED');
      env.BAO_TOKEN_PATH = join(cluster.folder, 'missing/token');
      expect(await logIn()).toBe('INVALID_INPUT');
      expect((await root.list('auth/token/accessors')).data.keys, 'only the root token is left').toHaveLength(
        1,
      );
      delete env.BAO_TOKEN_PATH;
      expect(await logIn()).toBe('');
      expect(await cli(lookUp)).toBe('oidc-ada');

      await cli('token renew -increment=1s');
      await expect.poll(() => program(whoAmI), { timeout: 20_000 }).toBe('PERMISSION_DENIED');
      expect([await logIn(), await program(whoAmI)]).toEqual(['', 'oidc-ada']);

      const logConnections = `process.getBuiltinModule('diagnostics_channel')
        .subscribe('net.client.socket', () => console.log('connect'));`;
      await root.sys.seal();
      expect([await program(whoAmI), await logIn()]).toEqual(['SEALED', 'SEALED']);
      await cluster.first.stop();
      expect([await program(logConnections + whoAmI), await logIn()]).toEqual([
        'connect\nNETWORK',
        'NETWORK',
      ]);
    });

    it('unseals with one share, beside a holder who uses the real CLI', async () => {
      const { root, keys, cli, program } = await startUser(id);
      const send = (share = '') =>
        program(blockOf('docs/bootstrap.md', 'sys.unseal'), child => child.stdin?.end(share));
      const mistyped = keys[0]?.replace(/^./, digit => (digit === '0' ? '1' : '0'));
      await root.sys.seal();
      for (const [first, result] of [
        [mistyped, 'INVALID_REQUEST'],
        [keys[0], 'unsealed'],
      ]) {
        expect(await send(first)).toBe('1 of 3 shares');
        expect(await cli(`operator unseal ${keys[1]}`)).toMatch(/Unseal Progress +2\/3/);
        expect(await send(keys[2])).toBe(result);
      }
    });

    it('gets the results of the commands that docs/from-cli.md calls equivalent', async () => {
      const { root, rootToken, env, cli } = await startUser(id);
      Object.assign(env, { VAULT_TOKEN: rootToken, VAULT_FORMAT: 'json' });
      const json = async (words: string) => JSON.parse(await cli(words));
      const data = async (words: string) => (await json(words)).data;

      await cli('secrets enable -path=theirs kv-v2');
      await root.sys.mounts.enable('ours', { type: 'kv-v2' });
      await cli('auth enable -path=theirs userpass');
      await root.sys.auth.enable('ours', { type: 'userpass' });
      for (const mounts of [await json('secrets list'), await json('auth list')]) {
        const { type, options, config } = mounts['theirs/'];
        expect.soft(mounts['ours/']).toMatchObject({ type, options: options ?? {}, config });
      }

      const kv = root.kv('ours');
      await waitUntil('KV 2 is ready', () => kv.write('a', { kept: 1 }));
      await cli('kv patch -mount=ours a theirs=2');
      await kv.patch('a', { ours: 2 });
      await root.patch('ours/data/a', { data: { file: '@file' } });
      expect
        .soft((await data('read ours/data/a')).data)
        .toEqual({ kept: 1, theirs: '2', ours: 2, file: '@file' });
      expect.soft(await kv.readMetadata('a')).toEqual(await data('kv metadata get -mount=ours a'));
      expect.soft((await root.read('ours/data/a')).data).toEqual(await data('read ours/data/a'));
      expect.soft((await root.list('ours/metadata')).data.keys).toEqual(await json('list ours/metadata'));
      expect.soft(await root.secrets('ours').list()).toEqual(await json('kv list -mount=ours'));
      expect.soft(await json('status')).toMatchObject(await root.sys.sealStatus());
      const wrapped = async () => (await json('read -wrap-ttl=1m ours/data/a')).wrap_info.token;
      expect
        .soft((await root.sys.wrapping.unwrap(await wrapped())).data)
        .toEqual(await data(`unwrap ${await wrapped()}`));
      if (product === 'openbao') {
        await cli('namespace create team');
        await root.withNamespace('team').sys.policies.write('inside', 'path "a" { capabilities = ["read"] }');
        expect.soft(await json('policy list -namespace=team')).toContain('inside');
      }

      await root.sys.policies.write('editor', 'path "ours/*" { capabilities = ["read", "update"] }');
      env.VAULT_TOKEN = (await root.auth.token.create({ policies: ['editor'] })).client_token;
      const editor = root.withToken(env.VAULT_TOKEN);
      expect
        .soft(await editor.auth.token.lookupSelf())
        .toEqual({ ...(await data('token lookup')), ttl: expect.any(Number) });
      expect.soft(await cli('kv patch -mount=ours a theirs=3')).toContain('"version": 5');
      await expect
        .soft(editor.kv('ours').patch('a', { ours: 3 }))
        .rejects.toMatchObject({ code: 'PERMISSION_DENIED' });

      await root.delete('ours/metadata/a');
      expect.soft(await cli('read ours/data/a')).toContain('No value found');
      expect.soft(await root.read('ours/data/a').catch(({ code }) => code)).toBe('NOT_FOUND');
      expect.soft((await root.list('ours/metadata')).data.keys).toEqual([]);
    });
  });
}
