import { execSync } from 'node:child_process';
import { readFileSync } from 'node:fs';

/** Returns the text of each file that the package ships, and of the index of its examples, by path. */
export function readPublishedFiles(): Readonly<Record<string, string>> {
  // Some versions of npm run `prepare` in spite of `--ignore-scripts`. Its output must stay out of the JSON.
  const listing = execSync(
    'npm pack --dry-run --json --ignore-scripts --foreground-scripts=false',
  ).toString();
  const [{ files }] = Object.values(JSON.parse(listing)) as [
    { readonly files: readonly { readonly path: string }[] },
  ];
  const paths = [...files.map(({ path }) => path), 'examples/README.md'];
  return Object.fromEntries(paths.map(path => [path, readFileSync(path, 'utf8')]));
}
