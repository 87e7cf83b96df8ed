// One command of snapshot-cli.ts, as a user of the built package writes it: verify|inspect FILE [READ_BYTES], or save FILE.
import { createReadStream } from 'node:fs';
import { inspectSnapshot, verifySnapshot } from '../dist/node/archive.js';

const [, , command, file, readBytes = 1 << 20] = process.argv;
if (command === 'save') {
  const { VaultClient } = await import('../dist/index.js');
  const { saveSnapshot } = await import('../dist/lifecycle/index.js');
  const { fileSink, fromEnv } = await import('../dist/node/index.js');
  await saveSnapshot(new VaultClient(fromEnv()), fileSink(file));
} else {
  const source = createReadStream(file, { highWaterMark: Number(readBytes) });
  const verdict =
    command === 'verify' ? await verifySnapshot(source) : (await inspectSnapshot(source)).verdict;
  if (!verdict.ok) throw new Error(`${file} was rejected`);
}
