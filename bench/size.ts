import { execSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { gzipSync } from 'node:zlib';
import { build } from 'esbuild';

/** One program, minified by esbuild and gzipped at level 9. */
export interface ProgramSize {
  readonly program: string;
  /** What `#platform` is: fetch everywhere else, sockets on Node. Both hold the fetch transport. */
  readonly condition: 'default' | 'node';
  readonly minifiedBytes: number;
  readonly gzippedBytes: number;
  readonly boundBytes: number | undefined;
}

interface Program {
  readonly program: string;
  /** The subpath's file, without its ending. */
  readonly entry: string;
  /** What it uses of the subpath; everything when not given. */
  readonly code?: string;
  readonly condition: ProgramSize['condition'];
  readonly boundBytes?: number;
}

const dist = fileURLToPath(new URL('../dist/', import.meta.url));

/** The limit for all files of the installed package. */
export const installedBoundBytes = 9_900_000;

/** The limits only catch a jump, such as an import that pulls in a whole module. Raise one when ordinary work reaches it. */
const programs: readonly Program[] = [
  {
    program: 'read a KV secret',
    entry: 'index',
    code: `import { VaultClient } from ENTRY;
      export const read = options => new VaultClient(options).kv('secret').get('app');`,
    condition: 'node',
    boundBytes: 77_000,
  },
  {
    program: 'an AppRole login and read',
    entry: 'index',
    code: `import { appRole, openSession, VaultClient } from ENTRY;
      export const read = async (options, login) =>
        (await openSession(new VaultClient(options), appRole(login))).vault.kv('secret').get('app');`,
    condition: 'node',
    boundBytes: 92_000,
  },
  {
    program: 'split and combine a key',
    entry: 'shamir/index',
    code: 'export { combine, split } from ENTRY;',
    condition: 'default',
  },
  { program: './shamir', entry: 'shamir/index', condition: 'default', boundBytes: 11_000 },
  { program: '.', entry: 'index', condition: 'default' },
  { program: '.', entry: 'index', condition: 'node' },
  { program: './api', entry: 'api/index', condition: 'default' },
  { program: './audit', entry: 'audit/index', condition: 'default' },
  { program: './lifecycle', entry: 'lifecycle/index', condition: 'default' },
  { program: './secrets', entry: 'secrets/index', condition: 'default' },
  { program: './auth/methods', entry: 'session/methods/index', condition: 'default' },
  { program: './raft/archive', entry: 'raft/archive/index', condition: 'default' },
  { program: './node', entry: 'node/index', condition: 'node' },
  { program: './testing', entry: 'testing/index', condition: 'node' },
];

/** The sizes of all programs; `folder` is the `dist/` of a built package. */
export async function measureSizes(folder: string = dist): Promise<readonly ProgramSize[]> {
  return await Promise.all(
    programs.map(async ({ program, entry, code = 'export * from ENTRY;', condition, boundBytes }) => {
      const file = JSON.stringify(`${folder}${entry}.js`);
      const { outputFiles } = await build({
        stdin: { contents: code.replace('ENTRY', () => file), resolveDir: folder },
        bundle: true,
        minify: true,
        write: false,
        format: 'esm',
        platform: condition === 'node' ? 'node' : 'neutral',
        target: 'es2022',
        legalComments: 'none',
        logLevel: 'silent',
      });
      const bundle = outputFiles[0]?.contents ?? new Uint8Array();
      const gzippedBytes = gzipSync(bundle, { level: 9 }).length;
      return { program, condition, minifiedBytes: bundle.length, gzippedBytes, boundBytes };
    }),
  );
}

/** The sizes as rows of a table. */
export async function sizeRows(): Promise<readonly object[]> {
  return (await measureSizes()).map(({ program, condition, minifiedBytes, gzippedBytes, boundBytes }) => ({
    program,
    condition,
    'minified kB': (minifiedBytes / 1000).toFixed(1),
    'min+gzip kB': (gzippedBytes / 1000).toFixed(1),
    'bound kB': boundBytes === undefined ? '' : (boundBytes / 1000).toFixed(1),
    holds: boundBytes === undefined || gzippedBytes <= boundBytes,
  }));
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  // Packing builds `dist/` first. The output of the build must stay out of the JSON.
  const listing = execSync('npm pack --dry-run --json --foreground-scripts=false').toString();
  const [{ unpackedSize }] = Object.values(JSON.parse(listing)) as [{ readonly unpackedSize: number }];
  console.table(await sizeRows());
  console.log(`installed: ${(unpackedSize / 1e6).toFixed(1)} MB`);
}
