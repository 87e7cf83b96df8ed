/**
 * Prints the fake's CPU time for a read, a logout, and 7,200 steps of `advance` in which leases or tokens expire.
 *
 *   npx tsx bench/fake-cpu.ts [CHECKOUT...]     compares this checkout with others, in alternating rounds
 */
import { resolve } from 'node:path';
import { build } from 'esbuild';
import type { VaultClient } from '../src/index.ts';
import type { createFakeVault, FakeVault } from '../src/testing/index.ts';

interface Package {
  readonly VaultClient: typeof VaultClient;
  readonly createFakeVault: typeof createFakeVault;
}

type Measure = (fake: FakeVault, vault: VaultClient) => Promise<number>;

/** Bundles the sources, because the helpers that tsx adds would dominate the time. */
async function load(checkout: string): Promise<Package> {
  const contents =
    "export * from './src/index.ts'; export { createFakeVault } from './src/testing/index.ts';";
  const stdin = { contents, resolveDir: resolve(checkout) };
  const { outputFiles } = await build({
    stdin,
    bundle: true,
    format: 'esm',
    platform: 'node',
    target: 'node26',
    write: false,
  });
  return await import(
    `data:text/javascript;base64,${Buffer.from(outputFiles[0]?.text ?? '').toString('base64')}`
  );
}

async function cpuMs(times: number, work: () => unknown): Promise<number> {
  const before = process.cpuUsage();
  for (let time = 0; time < times; time++) await work();
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1000;
}

function advancing(count: number, path: string): Measure {
  return async (fake, vault) => {
    let ttl = '';
    fake.clock.freeze();
    fake.stubEngine('queue', () => ({ data: {}, lease: { ttl } }));
    for (let index = 1; index <= count; index++) {
      ttl = `${Math.ceil((index * 7200) / count)}s`;
      await vault.write(path, { ttl });
    }
    return await cpuMs(7200, () => fake.clock.advance(1000));
  };
}

const reading: Measure = async (fake, vault) => {
  fake.seed({ kv: { 'secret/app': { mode: 'test' } }, tokens: { expiring: { ttl: '1h' } } });
  return await cpuMs(3000, () => vault.kv('secret').get('app'));
};

function loggingOut(others: number): Measure {
  return async (_, vault) => {
    const create = async (): Promise<string> => (await vault.auth.token.create({ ttl: '1h' })).client_token;
    for (let index = 0; index < others; index++) await create();
    return await cpuMs(100, async () => vault.auth.token.revoke(await create()));
  };
}

const measures: readonly (readonly [name: string, rounds: number, measure: Measure])[] = [
  ['3,000 reads', 60, reading],
  ['advance, 200 leases', 4, advancing(200, 'queue/creds')],
  ['advance, 2,000 leases', 4, advancing(2000, 'queue/creds')],
  ['advance, 2,000 tokens', 4, advancing(2000, 'auth/token/create')],
  ['100 logins and logouts, 200 other tokens', 8, loggingOut(200)],
  ['100 logins and logouts, 2,000 other tokens', 8, loggingOut(2000)],
];

const packages = new Map<string, Package>();
for (const checkout of ['.', ...process.argv.slice(2)]) packages.set(checkout, await load(checkout));
for (const [name, rounds, measure] of measures) {
  const best: Record<string, number> = {};
  for (let round = 0; round < rounds; round++) {
    for (const [checkout, loaded] of packages) {
      const fake = loaded.createFakeVault({ url: 'http://vault.invalid' });
      const vault = new loaded.VaultClient({
        address: fake.url,
        transport: fake.transport,
        token: fake.keys.root,
      });
      best[checkout] = Math.min(best[checkout] ?? Number.POSITIVE_INFINITY, await measure(fake, vault));
    }
  }
  console.log(`${name}, ms:`, best);
}
