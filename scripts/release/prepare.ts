/** Makes the checkout ready for a release: `npx tsx scripts/release/prepare.ts v1.2.3 owner/name`. */
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { valid } from 'semver';
import { distTagOf, pageForRelease } from './for-release.ts';
import { readPublishedFiles } from './published-files.ts';

const [tag = '', repository = ''] = process.argv.slice(2);
const version = valid(tag);
if (version === null || tag !== `v${version}` || !/^[\w-]+\/[\w.-]+$/.test(repository)) {
  console.error('usage: prepare.ts TAG OWNER/NAME, such as v1.2.3 acme/vault-lifecycle');
  process.exit(2);
}

const npm = (...args: string[]): unknown => execFileSync('npm', args, { stdio: 'inherit' });
const distTag = distTagOf(version);
npm('version', version, '--no-git-tag-version', '--allow-same-version');
npm('pkg', 'set', `repository.url=git+https://github.com/${repository}.git`);
npm('pkg', ...(distTag ? ['set', `publishConfig.tag=${distTag}`] : ['delete', 'publishConfig.tag']));

for (const [path, text] of Object.entries(readPublishedFiles())) {
  const released = path.endsWith('.md') ? pageForRelease(text, { version, repository }) : text;
  if (released === text) continue;
  writeFileSync(path, released);
  console.log(`changed ${path}`);
}
