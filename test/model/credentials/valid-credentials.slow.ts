// VAULT_LIFECYCLE_TRIALS=10000 npx vitest run --mode slow test/model/credentials
// VAULT_LIFECYCLE_SEED is the first seed.
import { expect, it } from 'vitest';
import { incidents, ServiceRun } from './service-run.ts';
import { startServer } from './world.ts';

const runs = Number(process.env['VAULT_LIFECYCLE_TRIALS'] ?? 1000);
const first = Number(process.env['VAULT_LIFECYCLE_SEED'] ?? 1);

it(`a service never holds an expired or revoked token, lease or certificate, in ${runs} runs`, async () => {
  const broken: Record<string, { runs: number; firstSeed: number }> = {};
  const met = new Set<string>();
  let server = await startServer();
  for (let seed = first; seed < first + runs; seed++) {
    if (seed % 50 === 0) server = await startServer();
    const run = new ServiceRun(server, seed);
    await run.play().catch((error: unknown) => run.broken.add(String(error)));
    for (const what of run.met) met.add(what);
    for (const rule of run.broken) {
      broken[rule] ??= { runs: 0, firstSeed: seed };
      broken[rule].runs++;
    }
  }
  expect(broken).toEqual({});
  const wanted = [
    ...Object.keys(incidents),
    ...['pgPool', 'another pool'].flatMap(kind => [`${kind}: forgetUser`, `${kind}: expireUser`]),
    ...['lease: used later', 'cache', 'revocation', 'plain certificate', 'leased certificate'],
    ...['token', 'lease', 'certificate'].flatMap(kind => [`${kind}: dead`, `${kind}: awaited`]),
    ...['lease', 'certificate'].map(kind => `${kind}: failed listener`),
  ];
  if (runs >= 200) expect(met).toEqual(new Set(wanted));
});
