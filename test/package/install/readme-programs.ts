import { deepEqual, notEqual, ok } from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { appRole, openSession, VaultClient } from '../../../src/index.ts';
import { startCluster } from '../../servers/index.ts';
import { root } from './pack.ts';
import type { Project } from './project.ts';

/** The programs of the README, each with its heading. */
export const readmePrograms: readonly (readonly [heading: string, source: string])[] = readFileSync(
  join(root, 'README.md'),
  'utf8',
)
  .split('\n## ')
  .flatMap(section =>
    [...section.matchAll(/^```ts\n(.*?)^```$/gms)].map(
      ([, source]) => [section.split('\n', 1)[0]!, source!] as const,
    ),
  );

/** This timer fires only if something else keeps the process alive. */
const watchdog = `
  import timers from 'node:timers';
  timers.setTimeout(() => {
    console.error('the program still runs 5 s after its last line');
    process.exit(1);
  }, 5000).unref();`;

/** The holders' files. Nobody has their private keys, because no check here opens an envelope. */
const publicKeys = {
  'alice.pub': 'age1jkdvu4gl8snwcplxa2f3fxkywdlefgzkgqhhyx9vzt29t4y8ggtqck0mv3\n',
  'bob.pub': 'age1fy0rkjvkz6va735r2c9z2s78t25g8s08c50fpxt40g0hrlg5uf2qrafn2m\n',
  'carol.pub': 'age1qyhkem9exf8z53dm3q42524meyrc6etd4we6qjxa36uf24gwnvgq4jt4tm\n',
};

/** Runs a program, after which the expression `outcome` must be true. */
type Run = (source: string, outcome: string, variables?: string) => Promise<void>;

const checks: Readonly<Record<string, (source: string, run: Run, project: Project) => Promise<void>>> = {
  async 'Read a secret'(source, run, project) {
    const { address, credentials } = JSON.parse(project.env['SERVER']!);
    await using session = await openSession(new VaultClient({ address }), appRole(credentials));
    await session.vault.kv('secret').write('app/db', { user: 'script' });
    // A failed command is printed, so the token is not a part of it.
    project.write({ token: (await session.currentToken()).reveal() });
    await run(source, "data.user === 'script'", `VAULT_ADDR=${address} VAULT_TOKEN=$(cat token)`);
  },

  async 'Keep a service logged in'(source, run, project) {
    const { address, credentials } = JSON.parse(project.env['SERVER']!);
    await using session = await openSession(new VaultClient({ address }), appRole(credentials));
    await session.vault.kv('secret').write('app/db', { user: 'shop' });
    project.write({ 'role-id': credentials.role_id, 'secret-id': credentials.secret_id });
    await run(replace(source, /\/run\/secrets\//g, './'), "data.user === 'shop'", `VAULT_ADDR=${address}`);
  },

  async 'Bootstrap a cluster'(source, run, project) {
    await using cluster = await startCluster({ nodes: 3, tls: true });
    project.write({ 'ca.pem': cluster.caPem!, ...publicKeys });
    const addresses = JSON.stringify(cluster.nodes.map(node => node.address));
    await run(
      replace(source, /`https:.*?`/g, `${addresses}[n - 1]`),
      '!(await nodes[2].vault.sys.sealStatus()).sealed',
    );
  },

  'Split a key into Shamir shares': (source, run) => run(source, 'String(restored) === String(key)'),

  'Test without a server': (source, run) =>
    run(source, "(await vault.kv('secret').get('app')).data.colour === 'blue'"),

  async 'Back up a cluster'(source, run) {
    const given = `
      import { statSync } from 'node:fs';
      import { appRole, openSession, VaultClient } from '@org/vault-lifecycle';
      const { address, credentials } = JSON.parse(process.env.SERVER);
      const { vault } = await openSession(new VaultClient({ address }), appRole(credentials));`;
    await run(given + source, "statSync('vault.snap').size > 0");
  },
};

/** Throws if nothing matches, so that a program never runs with the README's own addresses or paths. */
function replace(source: string, pattern: RegExp, replacement: string): string {
  const changed = source.replaceAll(pattern, replacement);
  notEqual(changed, source, `the README no longer has ${pattern}`);
  return changed;
}

/** Runs each program of the README with `command`. It must do its work, and then exit by itself. */
export async function runReadmePrograms(project: Project, command: string): Promise<void> {
  deepEqual(
    readmePrograms.map(([heading]) => heading),
    Object.keys(checks),
  );
  for (const [heading, source] of readmePrograms) {
    const file = `${heading.toLowerCase().replaceAll(' ', '-')}.js`;
    const run: Run = async (program, outcome, variables = '') => {
      project.write({ [file]: `${program}\nif (${outcome}) console.log('it works');${watchdog}` });
      await project.expect(`${variables} ${command} ${file}`);
    };
    await checks[heading]!(source, run, project);
  }
}

/** Writes `readme.js`, whose `runReadme` runs the programs that need no Node module, for browsers and Workers. */
export function writePortablePrograms(project: Project): void {
  const portable = readmePrograms.filter(([, source]) => !/vault-lifecycle\/(?:node|testing)'/.test(source));
  ok(portable.length > 0);
  for (const [index, [, source]] of portable.entries()) project.write({ [`readme-${index}.js`]: source });
  // They are imported late, because a Worker gets random bytes only while it handles a request.
  const imports = portable.map((_, index) => `await import('./readme-${index}.js');`);
  project.write({ 'readme.js': `export async function runReadme() { ${imports.join(' ')} }` });
}
