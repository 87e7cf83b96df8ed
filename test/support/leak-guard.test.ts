// @module-tag heavy

import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import './open-handles.ts';

/** Each file first checks that the files before it in the worker have left nothing. */
const prelude = `
  import { spawn } from 'node:child_process';
  import { once } from 'node:events';
  import { watchFile } from 'node:fs';
  import { connect, createServer } from 'node:net';
  import { afterAll, afterEach, expect, test, vi } from 'vitest';
  const closed = (globalThis.closedChecks ??= []);
  expect([vi.isFakeTimers(), closed.filter(isClosed => !isClosed())]).toEqual([false, []]);
  const watch = timer => closed.push(() => timer._destroyed);
  const fail = () => { throw new Error('on purpose'); };
`;

const files: readonly { readonly has: string; readonly code: string; readonly errors: readonly string[] }[] =
  [
    {
      has: 'fake timers and hooks that throw',
      code: `afterEach(fail); afterAll(fail); test('leaks', () => void vi.useFakeTimers());`,
      errors: ['on purpose', 'this file left fake timers'],
    },
    {
      has: 'timers that do not keep the process alive',
      code: `test('leaks', () => { watch(setTimeout(fail, 1e9).unref()); watch(setInterval(fail, 1e9).unref()); });
      test('is clean', () => {});`,
      errors: ['this file left a timeout, opened during "leaks"', 'and an interval, opened during "leaks"'],
    },
    {
      has: 'an endless loop of immediates',
      code: `const loop = () => watch(setImmediate(loop)); test('leaks', () => void loop());`,
      errors: ['this file left an immediate, opened outside a test'],
    },
    {
      has: 'a server, a socket, a file watcher and a child process',
      code: `test('leaks', async () => {
      const server = createServer().listen(0, '127.0.0.1');
      await once(server, 'listening');
      const socket = connect(server.address().port, '127.0.0.1');
      await once(server, 'connection');
      watchFile('absent', { persistent: false }, () => {});
      const child = spawn(process.execPath, ['--eval', 'process.stdin.resume()']);
      closed.push(() => !server.listening && socket.destroyed && child.killed);
    });`,
      errors: [
        'this file left a server, opened during "leaks"',
        'and a client socket, opened during "leaks"',
        'and a server socket, opened during "leaks"',
        'and a file watcher, opened during "leaks"',
        'and a child process, opened during "leaks"',
      ],
    },
    {
      has: 'a leak and a load error',
      code: 'watch(setInterval(fail, 1e9)); vi.useFakeTimers(); fail();',
      errors: ['on purpose'],
    },
    {
      has: 'work that ends in its last hook, or just after it',
      code: `const timer = setInterval(fail, 1e9);
      afterAll(() => { clearInterval(timer); watch(setTimeout(() => {}, 20)); });
      test('is clean', () => {});`,
      errors: [],
    },
  ];

/** The headlines of each file's errors, in the order in which the files ran. */
let results: [index: number, errors: string[]][];

beforeAll(() => {
  const folder = mkdtempSync(join(tmpdir(), 'leak-guard-'));
  const vitest = join(import.meta.dirname, '../../node_modules/vitest');
  mkdirSync(join(folder, 'node_modules'));
  symlinkSync(vitest, join(folder, 'node_modules/vitest'), 'junction');
  for (const [index, { code }] of files.entries())
    writeFileSync(join(folder, `${index}.test.mjs`), prelude + code);
  const pathOf = (name: string): string => JSON.stringify(join(import.meta.dirname, name));
  writeFileSync(
    join(folder, 'vitest.config.mjs'),
    `import sequencer from ${pathOf('long-first-sequencer.ts')};
    const onTestModuleEnd = file => console.log(JSON.stringify([
      parseInt(file.relativeModuleId),
      file.errors().flatMap(({ message }) => message.match(/^(?! |Clean up).+/gm)),
    ]));
    export default { test: {
      setupFiles: [${pathOf('leak-guard.ts')}], provide: { leakChecks: 5 }, sequence: { sequencer },
      reporters: [{ onTestModuleEnd }], isolate: false, maxWorkers: 1, testTimeout: 0, hookTimeout: 0,
    } };`,
  );
  const args = [join(vitest, 'vitest.mjs'), 'run', '--sequence.shuffle.files', '--sequence.seed=4'];
  const { stdout, stderr } = spawnSync(process.execPath, args, { cwd: folder, encoding: 'utf8' });
  rmSync(folder, { recursive: true });
  results = (stdout.match(/^\[.*/gm) ?? []).map(line => JSON.parse(line));
  expect(results, stdout + stderr).toHaveLength(files.length);
});

for (const [index, { has, errors }] of files.entries())
  test(`the leak guard blames a file with ${has} for its own leaks only`, () => {
    expect(new Map(results).get(index)).toEqual(errors);
  });

// The clean file is last, so that every leak has a file after it.
test('the seed alone decides the order of shuffled files', () => {
  expect(results.map(([index]) => index)).toEqual([2, 0, 1, 3, 4, 5]);
});
