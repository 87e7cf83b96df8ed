import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { compare, valid } from 'semver';

export const root: string = join(import.meta.dirname, '../..');

/** Returns the names that are versions, oldest first. A prerelease precedes its release. */
export const versionsAmong = (names: readonly string[]): string[] =>
  names.filter(name => valid(name) === name).sort(compare);

/** The versions that have a folder here, oldest first. */
export const releases: readonly string[] = versionsAmong(readdirSync(import.meta.dirname));

export const lastRelease: string = releases.at(-1)!;

export const keptPath = (version: string, ...path: string[]): string =>
  join(import.meta.dirname, version, ...path);

export function readKept<T>(version: string, name: string): T {
  return JSON.parse(gunzipSync(readFileSync(keptPath(version, `${name}.json.gz`))).toString());
}

export function writeKept(version: string, name: string, value: unknown): void {
  mkdirSync(keptPath(version), { recursive: true });
  writeFileSync(keptPath(version, `${name}.json.gz`), gzipSync(JSON.stringify(value), { level: 9 }));
}

/** The text of each file by its relative path. */
export type Files = Readonly<Record<string, string>>;

export function writeFiles(folder: string, files: Files): void {
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
}

/** Returns the declaration file of each subpath of a package, relative to its `dist/`. */
export function subpathsOf(packageJson: string): Readonly<Record<string, string>> {
  const { exports } = JSON.parse(readFileSync(packageJson, 'utf8')) as {
    exports: Record<string, { types?: string }>;
  };
  return Object.fromEntries(
    Object.entries(exports).flatMap(([subpath, { types }]) =>
      types === undefined ? [] : [[subpath, types.replace('./dist/', '')]],
    ),
  );
}
