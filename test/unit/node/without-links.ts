import fileSystem from 'node:fs/promises';
import { syncBuiltinESMExports } from 'node:module';
import { onTestFinished } from 'vitest';

/** Until the test is over this is a file system that knows no hard links, such as exFAT and many shares. */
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
