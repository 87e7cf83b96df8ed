import { fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { backupFolder } from '../../../src/node/files/backup-folder.ts';
import { partialPath } from '../../../src/node/files/partial-file.ts';
import { fileSink } from '../../../src/node/files/snapshot-file.ts';
import { needsProc } from '../../support/needs-program.ts';

let folder: string;
let path: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'partial-'));
  path = join(folder, 'daily.snap');
});
afterEach(() => rmSync(folder, { recursive: true }));

/** Begins to write a file in a process of its own. */
async function writeElsewhere(file: string): Promise<ReturnType<typeof fork>> {
  const program = fileURLToPath(new URL('begin-file.ts', import.meta.url));
  const child = fork(program, [file], { execArgv: ['--import', 'tsx'] });
  await once(child, 'message');
  return child;
}

test('opening a fileSink removes the partial file of a killed process, but not of a running one', async () => {
  const [killed, living, other] = await Promise.all([
    writeElsewhere(path),
    writeElsewhere(path),
    writeElsewhere(`${path}.old`),
  ]);
  for (const child of [killed, other]) {
    child.kill('SIGKILL');
    await once(child, 'exit');
  }
  expect(readdirSync(folder)).toHaveLength(3);
  const writing = await fileSink(path).open();
  await writing.write(new Uint8Array(5));
  await writing.commit(undefined as never);
  const left = readdirSync(folder).filter(name => name.endsWith('.partial'));
  expect(left).toHaveLength(2);
  expect(left.some(name => name.includes(`-${living.pid}-`))).toBe(true);
  expect(left.some(name => name.includes(`-${other.pid}-`))).toBe(true);

  // Every backup has a new name, so a backup folder removes the leftovers of any name.
  const backup = await backupFolder(folder).put('next.snap').open();
  expect(readdirSync(folder).some(name => name.includes(`-${other.pid}-`))).toBe(false);
  expect(readdirSync(folder).some(name => name.includes(`-${living.pid}-`))).toBe(true);
  await backup.discard(undefined);
  living.kill('SIGKILL');
});

test.for<[string, string, number, boolean]>([
  ['from another machine is removed after 20 idle minutes', 'aaaaaaaa-1-5-bbbbbbbb', 20, false],
  ['from another machine is kept after 10 idle minutes', 'aaaaaaaa-1-5-bbbbbbbb', 10, true],
  ['from an earlier release is removed after 20 idle minutes', 'h5t-mxusg5uu-0', 20, false],
  ['from an earlier process with the same pid is removed', 'started', 0, false],
])('when a fileSink is opened, a partial file %s', async ([, run, silentMinutes, stays], context) => {
  if (run === 'started') needsProc(context);
  const own = basename(partialPath(path));
  const [before, after] = own.split(/-\d+-(?=[0-9a-f]{8}\.partial)/) as [string, string];
  const name = run === 'started' ? `${before}-1-${after}` : `.daily.snap.${run}.partial`;
  writeFileSync(join(folder, name), 'x');
  const then = new Date(Date.now() - silentMinutes * 60_000);
  utimesSync(join(folder, name), then, then);
  const writing = await fileSink(path).open();
  expect(readdirSync(folder).includes(name)).toBe(stays);
  await writing.discard(undefined);
});

test('fileSink does not clean up files whose names only resemble its partial files', async () => {
  const names = [
    '.daily.snap.partial',
    'daily.snap.aaaaaaaa-1-5-bbbbbbbb.partial',
    '.daily.snap.my-notes.txt',
  ];
  for (const name of names) {
    writeFileSync(join(folder, name), 'x');
    utimesSync(join(folder, name), 1e9, 1e9);
  }
  const writing = await fileSink(path).open();
  await writing.discard(undefined);
  expect(readdirSync(folder).toSorted()).toEqual(names.toSorted());
});
