import fileSystem from 'node:fs/promises';
import { syncBuiltinESMExports } from 'node:module';
import { onTestFinished } from 'vitest';

/** Simulates a file system without hard links, such as exFAT and many network shares, until the test finishes. */
export function withoutLinks(code: string): void {
  const { link } = fileSystem;
  const replace = (by: typeof link): void => {
    fileSystem.link = by;
    syncBuiltinESMExports();
  };
  onTestFinished(() => replace(link));
  replace(async () => {
    throw Object.assign(new Error(`${code}: link`), { code });
  });
}
