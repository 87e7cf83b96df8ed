import { execFile } from 'node:child_process';
import { mkdtempSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { expect } from 'vitest';

const run = promisify(execFile);

export const scanPrograms: readonly string[] = ['chromium', 'pdftoppm', 'zbarimg'];

/** Prints a sheet, scans it at 150 dpi, and reads its code as the sheet says. Returns the path of what was read. */
export async function scanSheet(sheet: string): Promise<string> {
  const cwd = mkdtempSync(`${sheet}-scan-`);
  const offline = [
    '--disable-background-networking',
    '--no-proxy-server',
    '--host-resolver-rules=MAP * ~NOTFOUND',
  ];
  const print = [
    '--headless',
    '--no-sandbox',
    '--disable-gpu',
    `--user-data-dir=${cwd}/profile`,
    '--print-to-pdf=sheet.pdf',
  ];
  await run('chromium', [...offline, ...print, pathToFileURL(sheet).href], {
    cwd,
    env: { ...process.env, DBUS_SESSION_BUS_ADDRESS: 'disabled:', DBUS_SYSTEM_BUS_ADDRESS: 'disabled:' },
  });
  await run('pdftoppm', ['-png', '-gray', '-r', '150', 'sheet.pdf', 'page'], { cwd });
  expect(readdirSync(cwd).filter(name => name.endsWith('.png'))).toEqual(['page-1.png']);
  const { stdout } = await run('zbarimg', ['--nodbus', '--quiet', '--raw', 'page-1.png'], { cwd });
  writeFileSync(join(cwd, 'envelope'), stdout);
  return join(cwd, 'envelope');
}
