import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';

/** Rotates one file now, with the real program. */
export async function logrotate(path: string, ...directives: readonly string[]): Promise<void> {
  const config = join(dirname(path), 'logrotate.conf');
  writeFileSync(config, [`"${path}" {`, 'rotate 20', ...directives, '}\n'].join('\n'), { mode: 0o600 });
  await promisify(execFile)('logrotate', ['--force', '--state', `${config}.state`, config]);
}
