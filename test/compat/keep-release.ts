/**
 * Keeps what later tests need of a release: `npm run build && npx tsx test/compat/keep-release.ts` writes its commit ID
 * and recordings of its behaviour to `test/compat/VERSION`. CONTRIBUTING.md says what to store beside them.
 */
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { recordBehaviour } from './behaviour/record.ts';
import { keptPath, lastRelease, root, writeFiles, writeKept } from './releases.ts';

const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as { version: string };
if (existsSync(keptPath(version)))
  throw new Error(`test/compat/${version} exists; raise the version in package.json, or delete that folder`);

const git = (...args: string[]): string => execFileSync('git', args, { cwd: root, encoding: 'utf8' });
if (git('status', '--porcelain', 'src', 'examples', 'test', 'docs') !== '')
  throw new Error(
    'commit the changes in src, examples, test and docs, because later tests read this release from git',
  );

for (const [name, value] of Object.entries(await recordBehaviour(join(root, 'dist')))) {
  writeKept(version, name, value);
  // Behaviour is compared with the last release only.
  rmSync(keptPath(lastRelease, `${name}.json.gz`));
}
writeFiles(keptPath(version), { commit: git('rev-parse', 'HEAD'), 'stored/expected.json': '{}\n' });
console.log(`kept ${version}; add samples of its new file formats to test/compat/${version}/stored`);
