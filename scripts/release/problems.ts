export interface Release {
  /** The tag that was pushed. */
  readonly tag: string;
  /** Where the workflow runs, as `owner/name`. */
  readonly repository: string;
  readonly manifest: { readonly version: string; readonly repository: { readonly url: string } };
  readonly changelog: string;
  /** The names in `test/compat/`. */
  readonly promised: readonly string[];
  /** The text of each file in the package, by its path. */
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
  if (url.includes('github.com/org/')) {
    problems.push(`package.json: the repository ${url} is a placeholder; set "repository" to the real one`);
  } else if (url !== `git+https://github.com/${repository}.git`) {
    problems.push(`package.json: the repository is ${url}, but this is ${repository}; correct "repository"`);
  }
  if (!/^\d+\.\d+\.\d+$/.test(version)) {
    problems.push(`package.json: ${version} is not three numbers; for a preview, use the branch dist`);
  }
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
    if (/\bnot\s+(?:yet\s+)?on\s+npm\b/i.test(text))
      problems.push(
        `${path}: says "not on npm"; remove that, and show "npm install" where it installs a clone`,
      );
  }
  return problems;
}
