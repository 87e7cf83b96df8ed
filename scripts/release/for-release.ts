import { prerelease } from 'semver';

export interface Publication {
  readonly version: string;
  /** As `owner/name` on GitHub. */
  readonly repository: string;
}

/** Returns the npm dist-tag. A prerelease must not replace the stable release that `npm install` gives. */
export function distTagOf(version: string): 'next' | undefined {
  return prerelease(version) === null ? undefined : 'next';
}

/** Returns a page with what only a published package and a public repository make true. A second call changes nothing. */
export function pageForRelease(text: string, { version, repository }: Publication): string {
  const tag = distTagOf(version);
  return text
    .replaceAll(/^The package is not on npm yet\..*(?:\n.+)*\n\n/gm, '')
    .replaceAll(
      /^(npm install @org\/vault-lifecycle)(?:@next)?$/gm,
      (_, command: string) => command + (tag ? `@${tag}` : ''),
    )
    .replaceAll(
      /(?<=\brepository's\s)`([\w./-]+)`/g,
      (code, path: string) => `[${code}](https://github.com/${repository}/blob/main/${path})`,
    );
}
