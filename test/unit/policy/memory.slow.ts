import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';

const policy = new URL('../../../src/policy/index.ts', import.meta.url);

// The heaps have room for tsx, beside what src/policy/size-limit.ts states.
it.each([
  ['40 million characters of comments', 128, 40_000_000, '"# ".padEnd(79, "-")'],
  [
    '1 million characters of blocks',
    128,
    1_000_000,
    `'path "secret/data/app-' + n + '" { capabilities = ["read", "list"] }'`,
  ],
])('lintPolicy reads %s in a heap of %i MB', async (_, heapMb, length, line) => {
  const program = `
    import { lintPolicy } from '${policy}';
    const text = Buffer.alloc(${length}, ' ');
    for (let n = 0, at = 0; at + 80 < text.length; n++) at += text.write(${line} + '\\n', at);
    console.log(lintPolicy(text.toString()).length);`;
  const flags = [`--max-old-space-size=${heapMb}`, '--import=tsx', '--input-type=module', '--eval'];
  const { stdout } = await promisify(execFile)(process.execPath, [...flags, program]);
  expect(stdout).toBe('0\n');
});
