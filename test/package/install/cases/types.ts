import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../pack.ts';
import type { Cases } from '../project.ts';
import type { Tool } from '../tools.ts';

const { exports } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as {
  readonly exports: object;
};
const subpaths = Object.keys(exports).filter(subpath => subpath !== './package.json');

/** Compiles and runs a program that imports these subpaths. Our declarations are checked too: no `skipLibCheck`. */
function compiled(
  imported: readonly string[],
  type: string,
  options: object,
  compiler: Tool = 'typescript',
): Cases[string] {
  return async project => {
    await project.install(compiler);
    if ('types' in options) await project.run('rm -r node_modules/@types');
    project.write({
      'package.json': { private: true, type },
      'tsconfig.json': {
        compilerOptions: { strict: true, target: 'es2022', skipDefaultLibCheck: true, ...options },
        files: ['app.ts'],
      },
      'app.ts': `import { VaultClient } from '@org/vault-lifecycle';
        ${imported.map((subpath, n) => `export * as part${n} from '@org/vault-lifecycle${subpath.slice(1)}';`).join('\n')}
        const vault = new VaultClient({ address: '${JSON.parse(project.env['SERVER']!).address}' });
        // @ts-expect-error the types are not any
        vault.sys.sealStatsu;
        vault.sys.sealStatus().then(({ sealed }) => console.log(sealed ? 'sealed' : 'it works'));`,
    });
    await project.expect('tsc && node app.js');
  };
}

export const types: Cases = {
  'types-commonjs': compiled(subpaths, 'commonjs', { module: 'commonjs' }),
  'types-node16': compiled(subpaths, 'commonjs', { module: 'node16', lib: ['es2022'] }),
  'types-nodenext': compiled(subpaths, 'commonjs', { module: 'nodenext', lib: ['es2022'] }),
  'types-oldest': compiled(subpaths, 'module', { module: 'nodenext', lib: ['es2022'] }, 'typescript-oldest'),
  'types-browser': compiled(
    subpaths.filter(subpath => !/^\.\/(?:node|testing)\b/.test(subpath)),
    'module',
    { module: 'esnext', moduleResolution: 'bundler', lib: ['es2022', 'dom'], types: [] },
  ),

  /** A client is one type in both module systems, and a library of either can name the types that it infers. */
  async 'types-mixed'(project) {
    const library = `import { VaultClient } from '@org/vault-lifecycle';
      export const secretsOf = (vault: VaultClient) => vault.kv('secret');`;
    await project.install('typescript');
    project.write({
      'required.cts': library,
      'imported.mts': `${library}
        import * as required from './required.cjs';
        export const same: typeof secretsOf = required.secretsOf;`,
    });
    await project.run('tsc imported.mts --module node16 --strict --declaration --skipLibCheck');
    for (const file of ['required.d.cts', 'imported.d.mts'])
      await project.expect(`cat ${file}`, /=> import\("@org\/vault-lifecycle"\)\./);
  },
};
