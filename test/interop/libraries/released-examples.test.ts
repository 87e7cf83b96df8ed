/**
 * Runs the examples of the last release against the built package, after the changelog's upgrade steps. For the projects
 * that need a large install: `npm run test:examples -- --released`.
 */
import { execFile } from 'node:child_process';
import { cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterAll, beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import { createFakeCluster } from '../../../src/testing/index.ts';
import { extractReleasedExamples } from '../../compat/git-history.ts';
import { lastRelease, root } from '../../compat/releases.ts';
import { initAndUnseal, startCluster } from '../../servers/index.ts';
import { createDoomedFolder, removeDoomedFolder } from '../../servers/reaper.ts';
import { putLoad, startServiceOnFake } from '../../unit/node/certificates/tls-service.ts';

/** A project outside the repository, so that the name of the package leads to `dist/` and not to the sources. */
function createProject(released: string): string {
  const folder = createDoomedFolder();
  cpSync(released, folder, { recursive: true });
  writeFileSync(join(folder, 'package.json'), '{ "type": "module" }');
  for (const name of ['package.json', 'dist']) {
    cpSync(join(root, name), join(folder, 'node_modules/@org/vault-lifecycle', name), { recursive: true });
  }
  for (const path of [
    'test/servers',
    ...['tsx', 'vitest', 'msw', 'zod'].map(name => `node_modules/${name}`),
  ]) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    symlinkSync(join(root, path), join(folder, path));
  }
  for (const name of ['jose', 'fastify', 'pg'])
    symlinkSync(join(import.meta.dirname, 'node_modules', name), join(folder, 'node_modules', name));
  return folder;
}

/** Each edit is a line in the changelog's table of upgrade steps. */
function applyUpgradeSteps(released: string): void {
  for (const [name, from, to] of [
    ['04-backup.ts', 'backups.stop()', 'backups.close()'],
    ['05-key-ceremony.ts', '...second.init,', '$& backup: false,'],
    ['07-operator/rekey.ts', 'shares: promptShares(', 'backup: false, $&'],
  ] as const) {
    const file = join(released, 'examples', name);
    writeFileSync(file, readFileSync(file, 'utf8').replace(from, to));
  }
}

/** Three fake nodes on loopback, whose time runs fast. */
async function listeningCluster() {
  const cluster = createFakeCluster({ nodes: 3 });
  const { close, urls } = await cluster.listen();
  const hurry = setInterval(() => cluster.clock.advance(500), 20);
  onTestFinished(async () => {
    clearInterval(hurry);
    await close();
  });
  return cluster.nodes.map(({ id }, index) => `${id}=${urls[index]}`);
}

describe(`the examples of ${lastRelease}`, () => {
  const released = createDoomedFolder();
  extractReleasedExamples(released);
  applyUpgradeSteps(released);
  afterAll(() => removeDoomedFolder(released));
  let project: string;
  beforeEach(() => {
    project = createProject(released);
    return () => removeDoomedFolder(project);
  });

  /** Returns the output, after checking the exit code. */
  async function node(
    args: readonly string[],
    { folder = '.', env = {}, input = '', code = 0 } = {},
  ): Promise<string> {
    const options = {
      cwd: join(project, 'examples', folder),
      env: { PATH: process.env['PATH'], HOME: project, NO_COLOR: '1', ...env },
      timeout: 110_000,
    };
    const [exit, output] = await new Promise<[unknown, string]>(resolve => {
      execFile(process.execPath, ['--import', 'tsx', ...args], options, (error, out, err) =>
        resolve([error ? error.code : 0, out + err]),
      ).stdin?.end(input);
    });
    expect(exit, output).toBe(code);
    return output;
  }
  const sharesIn = (file: string): string[] =>
    JSON.parse(readFileSync(join(project, 'examples', file), 'utf8')).keys;

  test('01-bootstrap.ts bootstraps a cluster and stores its keys', async () => {
    const output = await node(['01-bootstrap.ts', 'keys.json', ...(await listeningCluster())]);
    expect(output).toContain('3 of 3 vote');
    expect(output).toContain('revoke-root done');
    expect(sharesIn('keys.json')).toHaveLength(5);
  });

  const programs: readonly (readonly [string, readonly string[], RegExp])[] = [
    ['02-approle-service.ts', ['--demo'], /GET \/\S* 200 .*tokens left behind: 0/s],
    ['04-backup.ts', [], /^restored on a throw-away server: .* \(opened\) .* the value is there;/m],
    ['05-key-ceremony.ts', [], /valid: the new shares.*root tokens alive: 0/s],
    ['demo.ts', [], /taken and verified/],
  ];
  test.each(programs)('%s succeeds and prints the expected output', async (file, args, expected) => {
    expect(await node([file, ...args])).toMatch(expected);
  });

  test.each([
    '03-test-with-the-fake.node-test.ts',
    'service/main.test.ts',
    'kubernetes/main.test.ts',
    'ci-job/with-secrets.test.ts',
  ])('the test file %s passes', async file => {
    const output = await node(['--test-reporter=tap', join(project, 'examples', file)], {
      folder: dirname(file),
    });
    expect(output).toMatch(/^# pass [1-9]\d*\n# fail 0$/m);
  });

  test('the tests for vitest pass', async () => {
    const files = ['03-test-with-the-fake.test.ts', 'vitest/api-keys.test.ts'];
    // On a busy machine, Vitest's defaults of 5 s and 10 s would end a test long before the limit of the program.
    const limits = ['--testTimeout=100000', '--hookTimeout=100000'];
    const output = await node(['../node_modules/vitest/vitest.mjs', 'run', ...limits, ...files]);
    expect(output).toContain(`Test Files  ${files.length} passed`);
  });

  test('06-tls-service.ts serves requests, and leaves no token behind', async () => {
    const { fake, service } = await startServiceOnFake(project);
    const load = await putLoad(service, { perSecond: 10, perConnection: 2 }, ({ users }) => users.size > 0);
    expect(load.failures).toEqual([]);
    expect(await service.stop()).toBe(0);
    expect(fake.inspect.tokens().filter(({ policies }) => policies.includes('app'))).toEqual([]);
  });

  test('07-operator.ts runs each of its commands on a real server', async () => {
    await using cluster = await startCluster();
    const { keys, rootToken } = await initAndUnseal(cluster, { shares: 3, threshold: 2 });
    const env = { VAULT_ADDR: cluster.first.address, VAULT_TOKEN: rootToken };
    const operator = (words: string, more = {}) =>
      node(['07-operator.ts', ...words.split(' ')], { env, ...more });
    expect(await operator('status')).toContain('active');
    expect(await operator('peers')).toContain('node1');
    expect(await operator('doctor', { code: 2 })).toContain('critical AUD-1');
    expect(await operator('backup backups')).toContain('Saved and verified');
    await operator('rekey new-keys.json', { input: keys.join('\n') });
    await cluster.first.restart();
    expect(await operator('unseal', { input: sharesIn('new-keys.json').join('\n') })).toContain('unsealed');
  });
});
