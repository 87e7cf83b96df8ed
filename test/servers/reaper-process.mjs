// Cleans up after the process that starts servers. It reads `+folder` and `-folder` lines from standard input. The
// input ends when the parent exits, for any reason. It then kills every process, paused or not, whose command line
// names a folder that is still listed, and removes those folders.
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { createInterface } from 'node:readline';

const folders = new Set();

for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => {});

for await (const line of createInterface({ input: process.stdin })) {
  if (line.startsWith('+')) folders.add(line.slice(1));
  if (line.startsWith('-')) folders.delete(line.slice(1));
}

const deadline = Date.now() + 10_000;
while (folders.size > 0 && Date.now() < deadline) {
  const left = commandLines().filter(({ args }) =>
    [...folders].some(folder =>
      ['-config', '-config-file', '-dir'].some(flag => args.includes(`${flag}=${folder}`)),
    ),
  );
  for (const { pid } of left) kill(pid);
  if (left.length === 0) break;
  await new Promise(resolve => setTimeout(resolve, 50));
}
for (const folder of folders) rmSync(folder, { recursive: true, force: true, maxRetries: 5 });

function kill(pid) {
  try {
    process.kill(pid, 'SIGKILL');
  } catch {
    // The process has already exited.
  }
}

/** Lists every process of this machine with its command line. A zombie process has none. */
function commandLines() {
  if (process.platform === 'linux') {
    return readdirSync('/proc')
      .filter(name => /^\d+$/.test(name))
      .map(name => ({ pid: Number(name), args: read(`/proc/${name}/cmdline`).replaceAll('\0', ' ') }));
  }
  return execFileSync('ps', ['-axo', 'pid=,args='], { encoding: 'utf8' })
    .split('\n')
    .map(line => ({ pid: Number.parseInt(line, 10), args: line.trim().replace(/^\d+\s+/, '') }))
    .filter(({ pid, args }) => pid > 0 && !args.startsWith('('));
}

function read(path) {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}
