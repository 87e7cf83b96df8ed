import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { exported } from './public-api.ts';
import { errorsOf, root } from './snippets.ts';

const textOf = (file: string): string => readFileSync(join(root, file), 'utf8');
const page = textOf('docs/reference/functions.md');
const { exports } = JSON.parse(textOf('package.json')) as {
  readonly exports: Readonly<Record<string, { readonly default?: string }>>;
};
const subpaths = Object.entries(exports).flatMap(([subpath, { default: file }]) =>
  file === undefined ? [] : [{ name: `@org/vault-lifecycle${subpath.slice(1)}`, file }],
);

function textsIn(folder: string): string[] {
  return readdirSync(join(root, folder), { withFileTypes: true }).flatMap(entry => {
    if (entry.name === 'node_modules') return [];
    return entry.isDirectory() ? textsIn(`${folder}/${entry.name}`) : textOf(`${folder}/${entry.name}`);
  });
}

/** The result type in the rest of a signature, which begins after the parenthesis that opens its parameters. */
function resultOf(rest: string): string {
  let depth = 1;
  const end = [...rest].findIndex(char => {
    depth += Number(char === '(') - Number(char === ')');
    return depth === 0;
  });
  return rest.slice(end + '): '.length);
}

describe('docs/reference/functions.md', () => {
  it('is up to date', () => {
    // The compiler orders a union by first use, so the generator cannot share a compiler with other tests.
    const fresh = execFileSync(
      process.execPath,
      ['--import', 'tsx', 'scripts/functions-page.ts', '--print'],
      {
        cwd: root,
        encoding: 'utf8',
      },
    );
    const advice = 'the page is stale; run `npm run functions-page` and commit it';
    expect(page.split('\n'), advice).toEqual(fresh.split('\n'));
  });

  it.each(subpaths)('has each function that $name exports at run time', async ({ name, file }) => {
    const section = page.split('\n## ').find(text => text.startsWith(`${name}\n`)) ?? '';
    const listed = section.match(/(?<=^- `)\w+(?=\()/gm) ?? [];
    const functions = Object.entries(await import(join(root, file))).flatMap(([key, value]) =>
      typeof value === 'function' && /^[a-z]/.test(key) ? key : [],
    );
    expect(functions).not.toEqual([]);
    expect(listed).toEqual(expect.arrayContaining(functions));
  });

  it('has a constructor only if the manual or an example calls it', () => {
    const others = [...textsIn('docs'), ...textsIn('examples')].filter(text => text !== page).join();
    const called = new Set(others.match(/(?<=\bnew )\w+(?=\()/g)?.filter(name => exported.has(name)));
    expect(new Set(page.match(/(?<=^- `new )\w+/gm))).toEqual(called);
  });

  it('leaves out what only the fake itself calls', () => {
    expect(page).not.toMatch(/faults\.strike|requests\.add|takeStepBack|rateFault/);
  });

  it.each([
    ['promoteNode', 'sys write storage/raft/promote'],
    ['vault.raft.demote', 'sys write storage/raft/demote'],
    ['sysKeys(vault).rotate.root.start', 'sys write rotate/root/init'],
    ['sysKeys(vault).rotate.keyring', 'sys write rotate'],
    ['sysKeys(vault).generateRootToken.start', 'sys write generate-root-token/attempt'],
    ['userpass', 'auth/userpass write login/{username}'],
    ['ldap', 'auth/ldap write login/{+username}'],
    ['radius', 'auth/radius write login'],
    ...['aws', 'azure', 'gcp', 'github'].map(name => [name, `auth/${name} write login`]),
  ])('says which product %s needs, as the recorded OpenAPI documents do', (name, operation) => {
    const servers = ['vault-2.0.1', 'openbao-2.6.2', 'openbao-2.7.2'].filter(
      id => operation in JSON.parse(textOf(`scripts/api/recorded/${id}.json`)).operations,
    );
    const line = page.split('\n').find(text => text.startsWith(`- \`${name}(`));
    const [, note = 'none'] = /\*\*(.+)\*\*/.exec(line ?? '**missing**') ?? [];
    expect(servers.join()).toBe(
      {
        none: 'vault-2.0.1,openbao-2.6.2,openbao-2.7.2',
        'OpenBao only.': 'openbao-2.6.2,openbao-2.7.2',
        'OpenBao needs a plugin.': 'vault-2.0.1',
        'OpenBao needs a plugin from 2.7.': 'vault-2.0.1,openbao-2.6.2',
      }[note],
    );
  });

  it('begins with the client, and links each section to a guide', () => {
    const sections = page.split('\n## ').slice(1);
    expect(sections[0]).toContain('\n- `vault.kv(mount).get(');
    expect(sections.filter(text => !/^.*\n\nGuides: \[/.test(text))).toEqual([]);
  });

  it('shows result types to which the real results can be assigned', () => {
    const entries = [
      ...page.matchAll(/^- `((?:\w+\(vault\)|vault)(?:\.\w+(?:\([\w, ]*\))?)*\.\w+)\((.*?)`/gm),
    ];
    // `ReturnType` sees only the last overload.
    const last = new Map(entries.map(({ 1: name, 2: rest = '' }) => [name, resultOf(rest)]));
    const lines = [...last].map(
      ([name, result], n) =>
        `const f${n} = ${name}, r${n}: ${result} = null as unknown as ReturnType<typeof f${n}>;`,
    );
    expect(lines.length).toBeGreaterThan(200);
    const given = [
      ...[...exported].map(
        ([name, { from }]) => `import ${/^[A-Z]/.test(name) ? 'type ' : ''}{ ${name} } from '${from}';`,
      ),
      'declare const vault: VaultClient, mount: string, role: string;',
      // These are type parameters.
      'type Data = any; type Given = any; type Info = any; type Item = any; type Route = any;',
    ].join('\n');
    expect(errorsOf([{ place: 'functions.md', code: lines.join('\n'), given }])).toEqual([]);
  });

  it.each([
    ['a method below fields', /^- `vault\.sys\.policies\.write\(name: string, .*: Promise<void>` Creates/m],
    ['a method of a result', /^- `transit\(vault\)\.keys\.backup\(name: string, .*: Promise<Secret>`/m],
    ['a method of a handle', /^- `session\.close\(options\?: \{ revoke\?/m],
    ['a method of the fake', /^- `fake\.faults\.on\(match\)\.respond\(status: number/m],
    ['the required fields of an argument', /^- `userpass\(options: \{ username: string, password: /m],
    [
      'the iterator behind an alias',
      /^- `transit\(vault\)\.encryptMany\(.*\): Async(?:Generator|Iterable)</m,
    ],
  ])('shows %s', (_, entry) => {
    expect(page).toMatch(entry);
  });
});
