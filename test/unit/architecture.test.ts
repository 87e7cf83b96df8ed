import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import ts from 'typescript';
import { describe, expect, test } from 'vitest';
import { cyclesIn, describeImport, files, imports, sources } from '../support/source-imports.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));

/** What each module may import at run time. Types cost nothing there, so the second table allows more for them. */
const allowedImports: Readonly<Record<string, readonly string[]>> = {
  core: [],
  shamir: ['core'],
  'raft/archive': ['core'],
  hcl: [],
  http: ['core', '#platform'],
  'routes.ts': [],
  sys: ['core', 'http'],
  raft: ['core', 'http'],
  auth: ['core', 'http'],
  api: ['core', 'http', 'auth'],
  renewal: ['core', 'http'],
  session: ['core', 'http', 'renewal', 'auth', '#platform'],
  secrets: ['core', 'http', 'renewal', '#platform'],
  engines: ['#platform', 'core', 'http', 'renewal', 'sys', 'auth', 'session', 'secrets'],
  audit: ['core', 'raft/archive', 'hcl', 'http', '#platform'],
  policy: ['core', 'audit', 'hcl', 'http'],
  cluster: ['core', 'http', 'sys'],
  seal: [
    'core',
    'shamir',
    'raft/archive',
    'cluster',
    'http',
    'sys',
    'raft',
    'auth',
    'session',
    'secrets',
    '#platform',
  ],
  lifecycle: [
    'core',
    'shamir',
    'raft/archive',
    'http',
    'sys',
    'raft',
    'auth',
    'session',
    'secrets',
    'hcl',
    'policy',
    'seal',
    'cluster',
    '#platform',
  ],
  'client-options.ts': ['core', 'http', '#platform'],
  'client.ts': ['client-options.ts', 'api', 'core', 'http', 'sys', 'raft', 'auth', 'secrets'],
  'is-vault-error.ts': ['core'],
  'index.ts': ['client.ts', 'is-vault-error.ts', 'core', 'http', 'sys', 'raft', 'auth', 'session', 'secrets'],
  node: [
    'client-options.ts',
    'core',
    'hcl',
    'raft/archive',
    'audit',
    'http',
    'auth',
    'session',
    'seal',
    'lifecycle',
    'node:',
  ],
  testing: ['core', 'hcl', 'shamir', 'raft/archive', 'node:'],
};

const allowedTypeImports: Readonly<Record<string, readonly string[]>> = {
  'routes.ts': ['core', 'http', 'sys', 'raft', 'auth', 'secrets'],
  sys: ['routes.ts'],
  raft: ['routes.ts'],
  auth: ['routes.ts', 'client.ts'],
  api: ['http', 'routes.ts', 'sys'],
  session: ['routes.ts', 'client.ts'],
  secrets: ['routes.ts'],
  engines: ['routes.ts', 'client.ts'],
  policy: ['routes.ts', 'sys'],
  cluster: ['routes.ts', 'client.ts'],
  seal: ['routes.ts', 'client.ts'],
  audit: ['client.ts'],
  lifecycle: ['audit', 'routes.ts', 'client.ts'],
  'is-vault-error.ts': ['http', 'shamir', 'raft/archive', 'secrets', 'cluster', 'seal', 'lifecycle'],
  'index.ts': ['routes.ts', 'api'],
  node: ['client.ts', 'engines'],
  testing: ['routes.ts', 'http'],
  'client.ts': ['routes.ts'],
};

/** The folders of the first two are parts of one mechanism. The fake has a test of its own, with finer layers. */
const modulesWithoutLayers = ['http', 'seal', 'testing'];

/** What the bundle of a subpath must not contain when it is built for no particular platform. */
const forbiddenWords: Readonly<Record<string, readonly RegExp[]>> = {
  'src/index.ts': [/["'`]node:/, /\brequire\(/, /\bprocess\./, /\bBuffer\b/],
  'src/audit/index.ts': [/node:/, /\bprocess\b/, /\bBuffer\b/],
  'src/shamir/index.ts': [/node:/, /\bfetch\b/, /\bhttps?:/, /\bMath\.random\b/, /\bprocess\b/, /\bBuffer\b/],
  'src/raft/archive/index.ts': [/node:/, /\bfetch\b/, /\bhttps?:/, /\bprocess\b/, /\bBuffer\b/],
};

function moduleOf(place: string): string {
  if (place.startsWith('node:')) return 'node:';
  if (place.startsWith('#')) return place;
  if (place.startsWith('raft/archive/')) return 'raft/archive';
  return place.split('/')[0] ?? place;
}

describe('imports', () => {
  test('are restricted by an allowlist for every module in src/', () => {
    expect([...new Set(files.map(moduleOf))].sort()).toEqual(Object.keys(allowedImports).sort());
  });

  test("of values go only to the lower-level modules on the importer's allowlist", () => {
    const wrong = imports.filter(({ from, to, typeOnly }) => {
      const [module, target] = [moduleOf(from), moduleOf(to)];
      return !typeOnly && module !== target && !allowedImports[module]?.includes(target);
    });
    expect(wrong.map(describeImport)).toEqual([]);
  });

  test("of types go only to the modules on the importer's allowlists for values and types", () => {
    const wrong = imports.filter(({ from, to, typeOnly }) => {
      const [module, target] = [moduleOf(from), moduleOf(to)];
      const allowed = [...(allowedImports[module] ?? []), ...(allowedTypeImports[module] ?? [])];
      return typeOnly && module !== target && !allowed.includes(target);
    });
    expect(wrong.map(describeImport)).toEqual([]);
  });

  test('name a file of this package with its extension, never a dependency', () => {
    const wrong = imports.filter(({ specifier, to }) =>
      specifier.startsWith('.') ? !sources.has(to) : !/^node:|^#platform$/.test(specifier),
    );
    expect(wrong.map(describeImport)).toEqual([]);
  });

  test('form no cycle, types included', () => {
    const next = new Map<string, string[]>(files.map(file => [file, []]));
    for (const { from, to } of imports) if (sources.has(to)) next.get(from)?.push(to);
    // #platform stands for both.
    for (const { from, specifier } of imports) {
      if (specifier === '#platform') next.get(from)?.push('node/platform.ts', 'http/platform.ts');
    }
    expect(cyclesIn(next)).toEqual([]);
  });

  test('form no cycle between sibling folders, types included', () => {
    const next = new Map<string, string[]>();
    for (const { from, to } of imports) {
      if (moduleOf(from) !== moduleOf(to) || modulesWithoutLayers.includes(moduleOf(from))) continue;
      const [source, target] = [from.split('/').slice(0, -1), to.split('/').slice(0, -1)];
      const depth = source.findIndex((folder, at) => folder !== target[at]);
      if (depth < 0 || depth >= target.length) continue;
      const [one, other] = [source, target].map(path => path.slice(0, depth + 1).join('/')) as [
        string,
        string,
      ];
      next.set(one, [...new Set(next.get(one)).add(other)]);
    }
    expect(next.get('lifecycle/backups')).toContain('lifecycle/snapshots');
    expect(cyclesIn(next)).toEqual([]);
  });
});

describe('the bundle of the entry point', { tags: 'heavy' }, () => {
  test.each(Object.entries(forbiddenWords))(
    '%s uses no Node.js API, nor any other API that this test bans for that entry point',
    async (entry, words) => {
      const { outputFiles } = await build({
        absWorkingDir: root,
        entryPoints: [entry],
        bundle: true,
        write: false,
        format: 'esm',
        platform: 'neutral',
        target: 'es2022',
        legalComments: 'none',
        minifyWhitespace: true,
        logLevel: 'silent',
      });
      // `core/warn.ts` checks whether there is a process, and works without one.
      const program = (outputFiles[0]?.text ?? '').replace(/(?<=globalThis,|toStringTag\]===)"process"/g, '');
      expect(program.length).toBeGreaterThan(1000);
      const found = words.flatMap(word => {
        const at = program.search(word);
        return at < 0 ? [] : [`${word}: ${program.slice(Math.max(0, at - 60), at + 60)}`];
      });
      expect(found).toEqual([]);
    },
  );
});

describe('source files', () => {
  test('are named in kebab-case, and never util, helper or the like', () => {
    const odd = files.filter(
      file => !/^(?:[a-z0-9]+(?:-[a-z0-9]+)*\/)*[a-z0-9]+(?:-[a-z0-9]+)*\.ts$/.test(file),
    );
    const drawers = files.filter(file =>
      /(?:^|[/-])(?:util|helper|common|misc|shared|stuff)s?(?:[./-])/.test(file),
    );
    expect({ odd, drawers }).toEqual({ odd: [], drawers: [] });
  });

  test('named index.ts have a summary comment and only re-exports', () => {
    const wrong = [...sources].flatMap(([file, source]) => {
      if (!/(?:^|\/)index\.ts$/.test(file)) return [];
      const opening = /^(?:\/\/|\/\*\*) [A-Z].*\.(?: \*\/)?$/.test(source.text.split('\n', 1)[0] ?? '');
      const logic = source.statements.filter(
        statement => !ts.isExportDeclaration(statement) || statement.moduleSpecifier === undefined,
      );
      return [
        ...(opening ? [] : [`${file}: no opening sentence`]),
        ...logic.map(statement => `${file}: ${statement.getText().slice(0, 80)}`),
      ];
    });
    expect(wrong).toEqual([]);
  });

  test('start timers only through core/timers.ts, because a global timer may be a number', () => {
    const namesTimer = (node: ts.Node): boolean => {
      if (!ts.isIdentifier(node)) return ts.forEachChild(node, namesTimer) === true;
      if (node.text !== 'setTimeout') return node.text === 'setInterval';
      // Sockets and requests have a method of that name.
      return (
        !ts.isMethodDeclaration(node.parent) &&
        !/(?:socket|request)\??\.setTimeout$/i.test(node.parent.getText())
      );
    };
    const found = [...sources].filter(([, source]) => namesTimer(source)).map(([file]) => file);
    // The second one hides from fake timers, so it takes its timer from `node:timers`.
    expect(found.sort()).toEqual(['core/timers.ts', 'testing/controls/weak-timer.ts']);
  });

  test.each([
    ['rename', ['node/files/locked-file.ts']],
    ['mkdir', ['node/files/disk-file.ts', 'testing/launcher/create-folder.ts']],
  ])('import %s only where its failures on Windows are handled', (name, allowed) => {
    const pattern = new RegExp(`\\b${name}(?:Sync)?\\b[^;]*\\} from 'node:fs`);
    const found = [...sources].filter(([, { text }]) => pattern.test(text)).map(([file]) => file);
    expect(found.sort()).toEqual(allowed);
  });

  test('have no default export', () => {
    const wrong = [...sources].filter(([, source]) =>
      source.statements.some(
        statement =>
          ts.isExportAssignment(statement) ||
          (ts.canHaveModifiers(statement) &&
            ts.getModifiers(statement)?.some(modifier => modifier.kind === ts.SyntaxKind.DefaultKeyword)),
      ),
    );
    expect(wrong.map(([file]) => file)).toEqual([]);
  });

  test('contain no registry host and no local path', () => {
    const registry = /registry\.|npmjs|pypi\.org|proxy\.golang/i;
    // Kubernetes has its token at the same place in every pod.
    const folder =
      /["'`\s(](?!\/var\/run\/secrets\/kubernetes\.io\/)(?:\/(?:home|root|Users|work|tmp|var|opt)\/|[A-Z]:\\)/;
    const wrong = [...sources].flatMap(([file, { text }]) =>
      [registry, folder].flatMap(word => {
        const match = word.exec(text);
        return match === null ? [] : [`${file}: ${text.slice(match.index, match.index + 60)}`];
      }),
    );
    expect(wrong).toEqual([]);
  });
});

test('package-lock.json, package.json and .npmrc contain no registry URL', () => {
  for (const file of ['package-lock.json', 'package.json', '.npmrc']) {
    expect(readFileSync(join(root, file), 'utf8')).not.toMatch(/https?:\/\/[^"\s]*(?:registry|\.tgz)/);
  }
  expect(readFileSync(join(root, '.npmrc'), 'utf8')).toContain('omit-lockfile-registry-resolved=true');
});
