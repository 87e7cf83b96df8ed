/** A differential test: the real `vault` or `bao` and this package get the same environment. rows.ts has the table. */
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { buildSync } from 'esbuild';
import { afterAll, describe, expect, it } from 'vitest';
import { VaultClient } from '../../../../src/index.ts';
import { serverBinary } from '../../../servers/flavors.ts';
import { plainRequest, waitUntil } from '../../../servers/index.ts';
import { run } from '../../../servers/run-command.ts';
import { describeOnServer } from '../../../servers/vitest/index.ts';
import { needsProgram } from '../../../support/needs-program.ts';
import { blockOf } from '../shop.ts';
import { startTraefik } from '../start-gateway.ts';
import { execute, isSnapshot, type Outcome, operations, runOperations } from './operations.ts';
import { type Outcomes, rowsOf } from './rows.ts';
import { startTestbed, type Testbed } from './testbed.ts';

function byOperation(outcomes: Outcomes): Record<string, Outcome> {
  return Object.fromEntries(
    operations.map(name => [name, typeof outcomes === 'string' ? outcomes : (outcomes[name] ?? 'works')]),
  );
}

for (const id of ['openbao-2.7.2', 'vault-2.0.1'] as const) {
  describeOnServer(id, 'the command and the package', flavor => {
    const groups = rowsOf(flavor);
    const rows = Object.values(groups).flatMap(group => Object.entries(group));
    const stops: (() => unknown)[] = [];
    // With `beforeAll`, the first row that fails would skip all others.
    let testbed: Promise<Testbed> | undefined;
    const prepare: Testbed = async assignments => {
      testbed ??= startTestbed(flavor, stop => stops.unshift(stop));
      return await (await testbed)(assignments);
    };
    afterAll(async () => {
      for (const stop of stops) await stop();
    });

    for (const [title, group] of Object.entries(groups)) {
      describe.concurrent(title, () => {
        for (const [assignments, expected] of Object.entries(group)) {
          it(assignments, async context => {
            const { expect } = context;
            if (assignments.includes('$ssh')) needsProgram(context, 'ssh', 'sshd', 'unshare', 'setpriv');
            if (assignments.includes('SYSTEM_CA')) needsProgram(context, 'unshare');
            const { server, shell } = await prepare(assignments);
            // By default, a snapshot that cannot succeed would wait a minute for a leader.
            const leaderTimeoutMs =
              byOperation(expected.package)['snapshot'] === 'fails' ? 10_000 : undefined;
            const [theirs, ours] = await Promise.all([
              runOperations('command', server, shell),
              runOperations('package', server, shell, leaderTimeoutMs),
            ]);
            expect.soft(theirs.outcomes, `the command: ${theirs.errors}`).toEqual({
              ...byOperation(expected.command),
              ...(expected.commandMayFail && {
                [expected.commandMayFail]: expect.toBeOneOf(['works', 'fails']),
              }),
            });
            expect(ours.outcomes, `the package: ${ours.errors}`).toEqual(byOperation(expected.package));
            expect(ours.errors.filter(error => !expected.error?.test(error))).toEqual([]);
          });
        }
      });
    }

    it("the README's saveSnapshot works eight times in a row through the round-robin HAProxy", async () => {
      const { shell } = await prepare('VAULT_ADDR=$roundRobin');
      const contents = `import { VaultClient } from '@org/vault-lifecycle';
        import { fromEnv } from '@org/vault-lifecycle/node';
        const vault = new VaultClient(fromEnv());
        ${blockOf('README.md', 'await saveSnapshot(')}`.replaceAll('@org/vault-lifecycle', './src');
      const stdin = { contents, loader: 'ts', resolveDir: process.cwd() } as const;
      const outfile = join(shell.cwd, 'readme.mjs');
      buildSync({ stdin, outfile, bundle: true, format: 'esm', platform: 'node' });
      const file = join(shell.cwd, 'vault.snap');
      for (let round = 0; round < 8; round++) {
        expect(await execute(process.execPath, [outfile], shell)).toEqual({ ok: true, text: '' });
        expect(await isSnapshot(file)).toBe(true);
        rmSync(file);
      }
    });

    it('a running client fails over while Traefik has lost its route, or waits until it is back', async () => {
      const { cluster, token } = (await prepare('VAULT_ADDR=$plain')).server;
      await using traefik = await startTraefik(cluster);
      const { address } = traefik;
      const withNodes = new VaultClient({ address, token, nodes: [cluster.first.address] });
      let retries = 0;
      const alone = new VaultClient({
        address,
        token,
        onEvent({ type }) {
          // An error that is no outage would have ended the call before its fourth retry.
          if (type === 'retry' && ++retries === 4) traefik.setRoute(true);
        },
      });
      const expectRead = async (vault: VaultClient): Promise<void> =>
        expect((await vault.kv('secret').read('greeting'))?.data).toEqual({ text: 'good-morning' });
      await expectRead(withNodes);
      await expectRead(alone);

      traefik.setRoute(false);
      await waitUntil(
        'the route is lost',
        async () => (await plainRequest(traefik, 'GET', 'sys/health')).status === 404,
      );
      await expectRead(withNodes);
      await expectRead(alone);
      expect(retries).toBeGreaterThanOrEqual(4);
    });

    it("the rows set every variable that the command's help names", async () => {
      const { output } = await run(serverBinary(id), ['list', '-help']);
      const names = output.replaceAll('BAO_', 'VAULT_').match(/VAULT_\w+/g) ?? [];
      expect(names).toContain('VAULT_CACERT');
      expect(names.filter(name => !rows.some(([assignments]) => assignments.includes(`${name}=`)))).toEqual(
        [],
      );
    });

    it('no row accepts a false success, or a difference that docs/from-cli.md does not name', () => {
      const page = readFileSync('docs/from-cli.md', 'utf8').split('## Differences')[1];
      for (const [assignments, expected] of rows) {
        const [theirs, ours] = [byOperation(expected.command), byOperation(expected.package)];
        expect(Object.values(ours), assignments).not.toContain('false success');
        if (operations.some(name => theirs[name] === 'works' && ours[name] !== 'works'))
          expect(expected.difference, assignments).toBeDefined();
        if (expected.difference !== undefined) expect(page, assignments).toContain(expected.difference);
      }
    });
  });
}
