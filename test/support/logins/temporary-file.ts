import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { createDoomedFolder, removeDoomedFolder } from '../../servers/reaper.ts';

/** Returns the path of a file that lasts as long as the test. */
export function temporaryFile(content: string | Uint8Array): string {
  const folder = createDoomedFolder();
  onTestFinished(() => removeDoomedFolder(folder));
  const path = join(folder, 'file');
  writeFileSync(path, content);
  return path;
}
