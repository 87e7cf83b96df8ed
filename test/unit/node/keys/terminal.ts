import { execFile } from 'node:child_process';
import { PassThrough } from 'node:stream';
import { fileURLToPath } from 'node:url';

export type Step = readonly [shown: string, typed: string];

export interface Session {
  readonly shown: string;
  readonly code: number;
  readonly echoes: boolean;
  readonly left: number;
}

/** Runs a program on a pseudo-terminal: waits for a text to show, then types. Needs python3. */
export function runOnTerminal(command: readonly string[], ...steps: readonly Step[]): Promise<Session> {
  return new Promise((resolve, reject) => {
    const running = execFile(
      'python3',
      [fileURLToPath(new URL('terminal.py', import.meta.url))],
      (error, text) => (error === null ? resolve(JSON.parse(text)) : reject(error)),
    );
    running.stdin?.end(JSON.stringify({ command, steps }));
  });
}

/** `age -d FILE` and the passphrase, as the letter of a holder says. Returns the line in the envelope. */
export async function openWithPassphrase(file: string, passphrase: string): Promise<string> {
  const { code, shown } = await runOnTerminal(['age', '-d', file], ['passphrase', `${passphrase}\r`]);
  if (code !== 0) throw new Error(shown);
  // age erases its prompt before it prints.
  return (
    shown
      .trim()
      .split(/\[K|\n/)
      .at(-1) ?? ''
  );
}

interface Keyboard {
  readonly input: PassThrough & { isTTY: boolean; isRaw: boolean };
  readonly output: { shown: string; write(text: string): void };
}

/** A terminal in this process, at which somebody types the next of these texts after each prompt. */
export function keyboard(...typed: (string | Buffer)[]): Keyboard {
  const setRawMode = (isRaw: boolean): object => Object.assign(input, { isRaw });
  const input = Object.assign(new PassThrough(), { isTTY: true, isRaw: false, setRawMode });
  const output = {
    shown: '',
    write(text: string) {
      output.shown += text;
      if (text.endsWith(': ')) setImmediate(() => input.write(typed.shift() ?? ''));
    },
  };
  return { input, output };
}
