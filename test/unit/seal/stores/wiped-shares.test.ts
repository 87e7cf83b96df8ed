import { expect, it, onTestFinished, vi } from 'vitest';
import { askShares, checkClusterKeys } from '../../../../src/seal/stores/index.ts';

const shares = ['01', '02'].map(x => `${'5a'.repeat(32)}${x}`);

async function enterShares(): Promise<void> {
  const inputs = [...shares];
  for await (const _ of askShares({ threshold: 2, ask: async () => inputs.shift() }));
}

it.each([
  ['askShares', enterShares],
  ['checkClusterKeys', () => checkClusterKeys({ keys: shares }, 'keys.json')],
])('%s zeroes the bytes of the shares that it has decoded', async (_, read) => {
  const fill = vi.spyOn(Uint8Array.prototype, 'fill');
  onTestFinished(() => fill.mockRestore());
  await read();
  const wiped = (fill.mock.contexts as Uint8Array[]).filter(bytes => bytes.length === 33);
  expect(wiped).toEqual(shares.map(() => new Uint8Array(33)));
});
