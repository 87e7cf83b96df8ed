/**
 * Keeps what a release promises: `npm run build && npx tsx test/compat/keep-release.ts` writes its commit ID, its
 * declarations and recordings of its behaviour to `test/compat/VERSION`. CONTRIBUTING.md says what to store beside them.
 */
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { recordBehaviour } from './behaviour/record.ts';
import { type Declarations, declarationsIn, subpathsOf, valuesOf } from './public-api.ts';
import { keptPath, lastRelease, root, writeFiles, writeKept } from './releases.ts';

const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as { version: string };
if (existsSync(keptPath(version)))
  throw new Error(`test/compat/${version} exists; raise the version in package.json, or delete that folder`);

const git = (...args: string[]): string => execFileSync('git', args, { cwd: root, encoding: 'utf8' });
if (git('status', '--porcelain', 'src', 'examples', 'test', 'docs') !== '')
  throw new Error(
    'commit the changes in src, examples, test and docs, because later tests read this release from git',
  );

const dist = join(root, 'dist');
const subpaths = subpathsOf(join(root, 'package.json'));
const declarations: Declarations = {
  subpaths,
  values: await valuesOf(subpaths, dist),
  files: declarationsIn(dist),
};
const ofLastReleaseOnly = await recordBehaviour(dist);

for (const [name, value] of Object.entries({ declarations, ...ofLastReleaseOnly }))
  writeKept(version, name, value);
for (const name of Object.keys(ofLastReleaseOnly)) rmSync(keptPath(lastRelease, `${name}.json.gz`));
writeFiles(keptPath(version), { commit: git('rev-parse', 'HEAD'), 'stored/expected.json': '{}\n' });
console.log(`kept ${version}; add samples of its new file formats to test/compat/${version}/stored`);
