import { existsSync, mkdirSync, statSync } from 'node:fs';

/** Creates a folder and its parents, unless it exists. On Windows, `mkdir` of a drive's root always fails. */
export function createFolder(path: string): void {
  if (!existsSync(path) || !statSync(path).isDirectory()) mkdirSync(path, { recursive: true });
}
