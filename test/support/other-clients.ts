import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { run } from '../servers/run-command.ts';

/** The `node_modules` of the benchmark, which pins the clients that the migration guides cover. */
export const peers: string = join(import.meta.dirname, '../../bench/http/node_modules');

export async function installPeers(): Promise<void> {
  if (!existsSync(peers))
    expect(await run('npm', ['ci'], { cwd: join(peers, '..') })).toMatchObject({ code: 0 });
}
