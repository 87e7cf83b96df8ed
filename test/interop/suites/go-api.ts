/**
 * Drives the fake and a real server through HashiCorp's unmodified Go client: `go-api/main.go`.
 *
 *   npx tsx test/interop/suites/go-api.ts
 *
 * Needs Go; the client is the one that Vault 1.21.0 itself is built with.
 */
import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { createFakeCluster } from '../../../src/testing/index.ts';
import { startCluster } from '../../servers/index.ts';

const run = promisify(execFile);
const here = (path: string): string => fileURLToPath(new URL(path, import.meta.url));
const folder = mkdtempSync(join(tmpdir(), 'vault-lifecycle-'));
const program = join(folder, 'go-api');

/** Runs the Go program asynchronously, because this process has to serve the fake meanwhile. */
async function drive(what: string, address: string): Promise<void> {
  const { stderr } = await run(program, [address], { env: { HOME: folder } });
  if (stderr !== '') throw new Error(stderr);
  console.log(
    `${what}: init, unseal, KV, policy, AppRole, renewal, wrapping, autopilot, snapshot, seal: as it should be`,
  );
}

try {
  const build = ['build', '-tags', 'minimal', '-trimpath', '-o', program, here('go-api/main.go')];
  await run('go', build, { cwd: here('../../servers/vault') });
  for (const flavor of ['openbao-2.7', 'openbao-2.6', 'vault-2.0', 'vault-1.21'] as const) {
    const fake = createFakeCluster({ flavor, nodes: 1 });
    const { urls, close } = await fake.listen();
    await drive(`fake of ${flavor}`, urls[0] as string);
    await close();
  }
  for (const flavor of ['openbao-2.7.2', 'openbao-2.6.2', 'vault-2.0.1', 'vault-1.21.4'] as const) {
    await using cluster = await startCluster({ flavor, nodes: 1 });
    await drive(flavor, cluster.first.address);
  }
} finally {
  rmSync(folder, { recursive: true, force: true });
}
