// @module-tag heavy

import { execFileSync, spawn } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { VaultClient } from '../../../../src/index.ts';
import { createFakeVault } from '../../../../src/testing/index.ts';
import { readWithinLimit } from '../../../../src/testing/launcher/read-within-limit.ts';
import { notUtf8, otherEncodings } from '../../../support/encodings.ts';
import { failure } from '../../../support/failure.ts';
import { needsPosix } from '../../../support/needs-program.ts';
import fixture from '../api/fixture.json' with { type: 'json' };
import { launcherIn } from './launched.ts';

const folder = mkdtempSync(join(tmpdir(), 'vault-lifecycle-'));
afterAll(() => rmSync(folder, { recursive: true }));
const { serve, run } = launcherIn(folder);

const file = join(folder, 'fixture.json');
const env = { VAULT_FAKE_FIXTURE: file };
const dev = ['-dev', '-dev-root-token-id=root', '-dev-listen-address=127.0.0.1:0', '-dev-no-store-token'];

async function serveWith(content: string | Buffer, name = 'bao', flag = '-dev'): Promise<VaultClient> {
  const clusterFile = join(folder, 'cluster.json');
  writeFileSync(file, content);
  await serve(name, [...dev, flag, `-dev-cluster-json=${clusterFile}`], env);
  const { nodes, ca_cert_path } = JSON.parse(readFileSync(clusterFile, 'utf8'));
  return new VaultClient({
    address: nodes[0].api_address,
    token: 'root',
    retry: { attempts: 1 },
    ...(ca_cert_path && { tls: { ca: readFileSync(ca_cert_path, 'utf8') } }),
  });
}

describe('VAULT_FAKE_FIXTURE', () => {
  test.each([
    ['vault', '-dev', 'secret/data/app/db'],
    ['bao', '-dev-kv-v1', 'secret/app/db'],
    ['bao', '-dev-three-node', 'secret/data/app/db'],
  ])('is applied when %s server %s has started', async (name, flag, path) => {
    const vault = await serveWith(JSON.stringify(fixture), name, flag);
    expect(JSON.stringify((await vault.read(path))?.data)).toContain('correct horse');
    expect((await vault.read('database/creds/app'))?.data).toHaveProperty('username');
  });

  test('is applied before the port opens, so its error precedes that of a port in use', async () => {
    await using taken = await createFakeVault().listen();
    const args = ['server', ...dev, `-dev-listen-address=${new URL(taken.url).host}`];
    writeFileSync(file, '{"writes":[{"path":"none/a"}]}');
    expect(await run('bao', args, env)).toEqual([1, expect.stringContaining('seed.writes[0]')]);
    expect(await run('bao', args)).toEqual([1, expect.stringContaining('address already in use')]);
  });

  test.each(['{"kv":{"secret/a":{"b":"hunter2"}}}', "'{kv:hunter2}'"])(
    'is not echoed if it is JSON (%#)',
    async json => {
      const [code, output] = await run('bao', ['server', ...dev], { VAULT_FAKE_FIXTURE: json });
      expect([code, output]).toEqual([1, expect.stringContaining('looks like JSON')]);
      expect(output).not.toContain('hunter2');
    },
  );

  test('may name a file with a brace', async () => {
    const braced = join(folder, '{a}.json');
    writeFileSync(braced, '{"writes":[{"path":"none/a"}]}');
    const [, output] = await run('bao', ['server', ...dev], { VAULT_FAKE_FIXTURE: braced });
    expect(output).toContain(`${braced}: seed.writes[0]`);
  });

  test.each([
    ['bao', '-dev', { 'secret/': 'kv-v2' }, 'secret/data/a'],
    ['vault', '-dev', { secret: 'kv' }, 'secret/a'],
    ['vault', '-dev-kv-v1', { secret: 'kv-v2' }, 'secret/data/a'],
    ['bao', '-dev-three-node', { secret: 'kv-v2' }, 'secret/data/a'],
  ])('may have a schema and declare secret/ for %s server %s', async (name, flag, mounts, path) => {
    const content = JSON.stringify({ $schema: './schema.json', mounts, kv: { 'secret/a': { b: 'blue' } } });
    const vault = await serveWith(content, name, flag);
    expect(JSON.stringify((await vault.read(path)).data)).toContain('blue');
  });

  const text = '\ufeff{\r\n"kv": {"secret/a": {"name": "Zoë"}}\r\n}\r\n';
  test('may have a byte order mark and CRLF', async () => {
    const vault = await serveWith(Buffer.from(text));
    expect((await vault.kv('secret').get('a')).data).toEqual({ name: 'Zoë' });
  });

  test.each<readonly [string, string | Buffer, string]>([
    ['a trailing comma', '{\n"kv": "hunter2",\n}', ':3: is not valid JSON'],
    ['a value without quotes', '{"kv": hunter2}', ': is not valid JSON'],
    ['no content', '', ': is not valid JSON'],
    ['null', 'null', ': seed: must be an object'],
    ...otherEncodings.map(([name, encode]) => [name, encode(text.slice(1)), `: ${notUtf8}`] as const),
    [
      'a bad entry',
      '{"writes":[{"path":"secret/data/a","data":{"data":"hunter2"}}]}',
      ': seed.writes[0] (secret/data/a): ',
    ],
  ])('with %s stops the server, and is named without its values', async (_what, content, problem) => {
    writeFileSync(file, content);
    const [code, output] = await run('vault', ['server', ...dev], env);
    expect([code, output]).toEqual([1, expect.stringContaining(`VAULT_FAKE_FIXTURE: ${file}${problem}`)]);
    expect(output).not.toMatch(/hunter2|server started/);
  });

  test.each([
    ['is read at 128 MiB', 0, '-dev', 'is not UTF-8'],
    ['is rejected above 128 MiB', 1, '-dev', 'is larger than 128 MiB; check'],
    ['is rejected above 128 MiB by three nodes', 1, '-dev-three-node', 'is larger than 128 MiB; check'],
  ])('%s', async (_what, excess, flag, problem) => {
    // A sparse file that starts with invalid bytes takes no time to write or to parse.
    writeFileSync(file, Buffer.of(0xff, 0xff));
    truncateSync(file, 128 * 2 ** 20 + excess);
    const result = await run('bao', ['server', ...dev, flag], env);
    expect(result).toEqual([1, expect.stringContaining(`VAULT_FAKE_FIXTURE: ${file}: ${problem}`)]);
  });

  test.for<[string, number, boolean]>([
    ['is read from a pipe up to the limit', 0, true],
    ['is rejected if a pipe exceeds the limit', 1, false],
  ])('%s', ([, excess, isRead], context) => {
    needsPosix(context, 'named pipes');
    const pipe = join(folder, `pipe-${excess}`);
    const content = 'abc'.repeat(50_000);
    writeFileSync(file, content);
    execFileSync('mkfifo', [pipe]);
    spawn('cp', [file, pipe]);
    expect(readWithinLimit(pipe, content.length - excess)?.toString()).toBe(isRead ? content : undefined);
  });

  test.each([
    [dev, 'no such file or directory'],
    [[...dev, '-dev-skip-init'], 'needs a server that starts unsealed'],
    [[`-config=${join(folder, 'server.hcl')}`], 'needs a server that starts unsealed'],
  ])('stops a server that cannot apply it (%#)', async (flags, problem) => {
    const missing = { VAULT_FAKE_FIXTURE: join(folder, 'missing.json') };
    expect(await run('bao', ['server', ...flags], missing)).toEqual([1, expect.stringContaining(problem)]);
  });
});

test.each(['-dev', '-dev-three-node'])(
  'a 501 of server %s advises no method of the in-process fake',
  async flag => {
    const logins = {
      auth: { github: 'github', jwt: 'jwt' },
      writes: [
        { path: 'auth/github/config', data: { organization: 'shop' } },
        { path: 'auth/jwt/config', data: { jwks_url: 'https://id.invalid/keys' } },
        { path: 'auth/jwt/role/app', data: { role_type: 'jwt', user_claim: 'sub', bound_subject: 'a' } },
      ],
    };
    const vault = await serveWith(JSON.stringify(logins), 'vault', flag);
    const jwt = ['{"alg":"RS256"}', '{}', 'signature']
      .map(part => Buffer.from(part).toString('base64url'))
      .join('.');
    for (const [path, body, advice] of [
      ['identity/oidc/key/a', {}, 'the real vault or bao binary'],
      ['auth/github/login', { token: 'hunter2' }, 'the real vault or bao binary'],
      ['auth/jwt/login', { role: 'app', jwt }, 'configure jwt_validation_pubkeys'],
    ] as const) {
      const error = await failure(vault.write(path, body));
      expect(error).toMatchObject({ status: 501, message: expect.stringContaining(advice) });
      expect(error.message).not.toMatch(/stubEngine|setJwks|setDirectory/);
    }
  },
);
