import { execFile, execFileSync } from 'node:child_process';
import { chmodSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { beforeEach } from 'vitest';
import { needsPosix, needsProgram } from '../../../support/needs-program.ts';

const run = promisify(execFile);
const quiet = ['--batch', '--quiet', '--no-tty', '--pinentry-mode', 'loopback', '--passphrase', ''];

/** Skips every test of a file if gpg is not installed, and reports that. */
export function skipWithoutGpg(): void {
  beforeEach(({ skip }) => {
    // The gpg of Git for Windows takes a home directory with a drive letter for a relative path.
    needsPosix({ skip }, 'paths for gpg');
    needsProgram({ skip }, 'gpg');
  });
}

/** GnuPG with a temporary home directory, isolated from the machine's keys. */
export class Gpg {
  readonly #home = mkdtempSync(join(tmpdir(), 'gpg-'));

  constructor() {
    chmodSync(this.#home, 0o700);
  }

  /**
   * Creates a key that certifies and signs, and its subkeys in order. Returns the public key in the format that
   * servers accept.
   */
  async makeKey(
    name: string,
    primary: string,
    ...subkeys: readonly { readonly algorithm: string; readonly madeAt?: string }[]
  ): Promise<{
    readonly publicKey: string;
    readonly fingerprint: string;
    readonly subkeyIds: readonly string[];
  }> {
    await this.#gpg(
      '--faked-system-time',
      '20240101T000000!',
      '--quick-gen-key',
      name,
      primary,
      'cert,sign',
      'never',
    );
    const fingerprint = (await this.#fields(name, 'fpr'))[0] ?? '';
    for (const { algorithm, madeAt = '20240102T000000' } of subkeys) {
      await this.#gpg(
        '--faked-system-time',
        `${madeAt}!`,
        '--quick-add-key',
        fingerprint,
        algorithm,
        'encr',
        'never',
      );
    }
    const publicKey = (await this.#gpg('--export', fingerprint)).toString('base64');
    const subkeyIds = (await this.#fields(name, 'fpr')).slice(1).map(each => each.slice(-16).toLowerCase());
    return { publicKey, fingerprint: fingerprint.toLowerCase(), subkeyIds };
  }

  async decrypt(message: Uint8Array): Promise<string> {
    return (await this.#gpg('--decrypt', { input: message })).toString();
  }

  /** `gpg -d FILE`, as the letter of a holder says. */
  decryptFile(path: string): string {
    return execFileSync('gpg', ['--homedir', this.#home, ...quiet, '-d', path], { encoding: 'utf8' });
  }

  /** Lists the packets of a message. gpg decrypts it to do so. */
  async packets(message: Uint8Array): Promise<string> {
    return (await this.#gpg('--list-packets', { input: message })).toString();
  }

  async stop(): Promise<void> {
    await run('gpgconf', ['--homedir', this.#home, '--kill', 'all']).catch(() => {});
    rmSync(this.#home, { recursive: true, force: true });
  }

  async #fields(name: string, kind: string): Promise<string[]> {
    const listing = (await this.#gpg('--list-keys', '--with-colons', name)).toString();
    return listing
      .split('\n')
      .filter(line => line.startsWith(`${kind}:`))
      .map(line => line.split(':')[9] ?? '');
  }

  async #gpg(...args: readonly (string | { readonly input: Uint8Array })[]): Promise<Buffer> {
    const words = args.filter(arg => typeof arg === 'string');
    const input = args.find(arg => typeof arg !== 'string')?.input;
    const running = run('gpg', ['--homedir', this.#home, ...quiet, ...words], { encoding: 'buffer' });
    // gpg may exit before it has read all input. Its exit code shows whether that was an error.
    running.child.stdin?.on('error', () => {});
    running.child.stdin?.end(input);
    return (await running).stdout;
  }
}
