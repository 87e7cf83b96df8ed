import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** A key pair of `age-keygen` in a file of its own. */
export class AgeKey {
  readonly #folder = mkdtempSync(join(tmpdir(), 'age-'));
  readonly file: string = join(this.#folder, 'key.txt');
  readonly secret: string;
  readonly recipient: string;

  constructor() {
    const text = execFileSync('age-keygen', { encoding: 'utf8', stdio: ['ignore', 'pipe', 'ignore'] });
    writeFileSync(this.file, text, { mode: 0o600 });
    this.secret = /AGE-SECRET-KEY-\w+/.exec(text)?.[0] ?? '';
    this.recipient = /age1\w+/.exec(text)?.[0] ?? '';
  }

  /** `age -d -i key.txt FILE`, as the letter of a holder says. */
  open(file: string): string {
    return execFileSync('age', ['-d', '-i', this.file, file], { encoding: 'utf8' });
  }

  openBytes(bytes: string | Uint8Array): Buffer {
    return execFileSync('age', ['-d', '-i', this.file], { input: bytes, maxBuffer: 1 << 24 });
  }

  seal(content: Uint8Array, ...options: string[]): Buffer {
    const input = { input: content, maxBuffer: 1 << 24 };
    return execFileSync('age', ['-r', this.recipient, ...options], input);
  }

  remove(): void {
    rmSync(this.#folder, { recursive: true });
  }
}
