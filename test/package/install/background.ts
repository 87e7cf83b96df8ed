import { spawn } from 'node:child_process';
import { waitUntil } from '../../servers/wait-until.ts';
import type { Project } from './project.ts';

export interface Background extends AsyncDisposable {
  /** Sends SIGTERM to the command alone, as `kill $!` does. */
  kill(): void;
  /** Waits until the output matches, and returns the match. */
  waitForOutput(pattern: RegExp): Promise<string>;
}

/** Starts a server in a project. Disposing of it kills its process group. */
export function background({ folder, env }: Project, line: string): Background {
  const child = spawn('sh', ['-c', `exec ${line} 2>&1`], { cwd: folder, env, detached: true });
  let output = '';
  child.stdout.on('data', part => {
    output += part;
  });
  return {
    kill: () => child.kill(),
    async waitForOutput(pattern) {
      await waitUntil(`${line} prints ${pattern}`, async () => pattern.test(output) || child.stdout.closed, {
        timeoutMs: 180_000,
      });
      const found = pattern.exec(output);
      if (found === null) throw new Error(`${line} exited without ${pattern}:\n${output}`);
      return found[0];
    },
    async [Symbol.asyncDispose]() {
      try {
        process.kill(-child.pid!, 'SIGKILL');
      } catch {
        // All processes have already exited.
      }
    },
  };
}
