import { valid } from 'semver';
import { distTagOf, pageForRelease } from './for-release.ts';

export interface Release {
  /** The tag that was pushed. */
  readonly tag: string;
  /** Where the workflow runs, as `owner/name`. */
  readonly repository: string;
  readonly manifest: {
    readonly version: string;
    readonly repository: { readonly url: string };
    readonly publishConfig?: { readonly tag?: string };
  };
  readonly changelog: string;
  /** The names in `test/compat/`. */
  readonly promised: readonly string[];
  /** The text of each file in the package, and of `examples/README.md`, by its path. */
  readonly shipped: Readonly<Record<string, string>>;
}

/** Every reason not to publish this release, each with what to do. */
export function problemsOf({
  tag,
  repository,
  manifest,
  changelog,
  promised,
  shipped,
}: Release): readonly string[] {
  const {
    version,
    repository: { url },
  } = manifest;
  const problems: string[] = [];
  const prepare = `run "npx tsx scripts/release/prepare.ts ${tag} ${repository}"`;
  if (url.includes('github.com/org/')) {
    problems.push(`package.json: the repository ${url} is a placeholder; ${prepare}`);
  } else if (url !== `git+https://github.com/${repository}.git`) {
    problems.push(`package.json: the repository is ${url}, but this is ${repository}; correct "repository"`);
  }
  if (valid(version) !== version)
    problems.push(`package.json: ${version} is no version such as 1.2.3 or 1.2.3-rc.1; correct "version"`);
  const distTag = distTagOf(version);
  if (manifest.publishConfig?.tag !== distTag)
    problems.push(`package.json: ${version} belongs under the dist-tag ${distTag ?? 'latest'}; ${prepare}`);
  if (tag !== `v${version}`)
    problems.push(`package.json: version ${version} needs the tag v${version}, not ${tag}`);
  const [, newest, date] = /^## (\S+)( \(\d{4}-\d\d-\d\d\))?/m.exec(changelog) ?? [];
  if (newest !== version) {
    problems.push(`CHANGELOG.md: the first section is not ${version}; give it that heading`);
  } else if (date === undefined) {
    problems.push(`CHANGELOG.md: ${version} has no date; write "## ${version} (YYYY-MM-DD)"`);
  }
  if (!promised.includes(version)) {
    problems.push(`test/compat/${version}: is missing; see "What releases promise" in CONTRIBUTING.md`);
  }
  for (const [path, text] of Object.entries(shipped)) {
    if (path.endsWith('.md') && pageForRelease(text, { version, repository }) !== text)
      problems.push(`${path}: its install command or links are not those of this release; ${prepare}`);
    else if (/\bnot\s+(?:yet\s+)?on\s+npm\b/i.test(text))
      problems.push(`${path}: says "not on npm"; remove that`);
  }
  return problems;
}
