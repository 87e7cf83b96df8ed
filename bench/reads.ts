// KV reads from a real server on loopback: bare node:http(s), the built package, and the fastest npm peer.
//
//   npm run servers && npm run build && npm ci --prefix bench/http && npx tsx bench/reads.ts
//     --server openbao-2.7.2
//     --rounds 5      how often each figure is measured; the table has the medians
//     --ms 1000       the length of a round
//     --beside FOLDER another checkout of this package, built: it is measured in the same rounds
//     --standby       three nodes: the package gets all addresses with a standby first, and node:http(s) only the leader
import { writeFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { VaultClient } from '../src/index.ts';
import {
  flavorIdOf,
  initAndUnseal,
  type ServerCluster,
  startCluster,
  waitUntil,
} from '../test/servers/index.ts';
import { contestants as all, type Contestant, type Place, peers, startReader } from './http/contestants.ts';
import { inTurns, medians, printRow } from './http/table.ts';

const { values: options } = parseArgs({
  options: {
    server: { type: 'string', default: 'openbao-2.7.2' },
    rounds: { type: 'string', default: '5' },
    ms: { type: 'string', default: '1000' },
    beside: { type: 'string' },
    standby: { type: 'boolean', default: false },
  },
});
const [flavor, rounds, forMs] = [flavorIdOf(options.server), Number(options.rounds), Number(options.ms)];
const contestants = [
  ...all.slice(0, 2),
  ...(options.standby ? [] : peers.slice(-1)),
  ...(options.beside === undefined ? [] : [checkout(resolve(options.beside))]),
];

const servers = options.standby ? `${flavor}, 3 nodes, standby first` : flavor;
printRow([`${servers}, Node ${process.versions.node}`, ...contestants.map(({ name }) => name)]);
printRow(['---', ...contestants.map(() => '--:')]);
for (const tls of [false, true]) {
  await using cluster = await startCluster({ flavor, tls, nodes: options.standby ? 3 : 1 });
  const place = await prepare(cluster);
  // A bare client at the leader shows the most that routing can gain.
  const atLeader = { ...place, address: cluster.first.address };
  const readers = await Promise.all(contestants.map((each, at) => startReader(each, at ? place : atLeader)));
  // V8 needs over 10,000 reads to optimize a client, and its compiler's threads count as CPU time.
  for (const reader of readers) await reader.run({ atOnce: 64, forMs: 10 * forMs });
  for (const atOnce of [1, 64]) {
    const measured = await inTurns(rounds, readers, reader => reader.run({ atOnce, forMs }));
    const load = `${atOnce} at once${tls ? ', TLS' : ''}`;
    printCompared(`reads/s, ${load}`, medians(measured, 'perSecond'));
    printCompared(`µs of processor a read, ${load}`, medians(measured, 'cpuMicroseconds'));
  }
  for (const reader of readers) reader.stop();
}

function checkout(folder: string): Contestant {
  const file = `${new URL('http/clients/build.mjs', import.meta.url)}?${new URLSearchParams({ folder })}`;
  return { name: basename(folder), file };
}

/** A cluster with integrated storage, one secret, and a token that may only read it. */
async function prepare(cluster: ServerCluster): Promise<Place> {
  const { first, caPem: ca, folder } = cluster;
  const root = new VaultClient({
    address: first.address,
    token: (await initAndUnseal(cluster)).rootToken,
    tls: { ca },
  });
  await root.sys.mounts.enable('secret', { type: 'kv', options: { version: '2' } });
  await root.kv('secret').write('app', { username: 'app', password: 'correct horse battery staple' });
  await root.sys.policies.write('app', 'path "secret/data/app" { capabilities = ["read"] }');
  const { client_token: TOKEN } = await root.auth.token.create({ policies: ['app'] });
  // The first node is the leader, so it goes last.
  const [address = first.address, ...others] = cluster.nodes.map(node => node.address).reverse();
  const reader = new VaultClient({ address, token: TOKEN, tls: { ca } });
  await waitUntil('the first address serves the secret', () => reader.kv('secret').get('app'));
  const env = { TOKEN, ...(others.length > 0 && { NODES: others.join(',') }) };
  if (ca === undefined) return { address, env };
  const file = join(folder, 'ca.pem');
  writeFileSync(file, ca);
  return { address, env: { ...env, NODE_EXTRA_CA_CERTS: file } };
}

function printCompared(what: string, [bare = Number.NaN, ...others]: readonly number[]): void {
  const rounded = (figure: number): string => Math.round(figure).toLocaleString('en');
  printRow([what, rounded(bare), ...others.map(each => `${rounded(each)} (${(each / bare).toFixed(2)}×)`)]);
}
