/**
 * A key ceremony that initializes a cluster with one encrypted key share for each of five people, checks that
 * all shares work, replaces a key holder, and uses a root token for one job.
 *
 *   npx tsx examples/05-key-ceremony.ts                       on the fake; the program simulates the holders
 *   npx tsx examples/05-key-ceremony.ts --server openbao      on real servers; only in a clone
 *   npx tsx examples/05-key-ceremony.ts --holders holders.json --folder ceremony node1=URL node2=...
 *                                                             on your own empty servers, with people present
 *
 * `holders.json` has the names and the public age keys: `[{ "name": "Alice", "age": "age1..." }, ...]`.
 * Someone without a key pair is `{ "name": "Bob", "passphrase": true }`. The last person replaces the one
 * before.
 *
 * If the first step fails on your own servers, the root token is saved in `--folder`. Run the same command
 * again.
 *
 * `--paper` also writes a sheet with a QR code for each holder into `--folder`. It needs `npm install qr`.
 */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { VaultClient } from '@org/vault-lifecycle';
import {
  bootstrapCluster,
  type CeremonyEvent,
  type ClusterKeys,
  type ClusterNode,
  type HeldShare,
  type KeyStore,
  KeysNotHandedOverError,
  readKeyAges,
  rehearseShares,
  rekeyCluster,
  withRootToken,
} from '@org/vault-lifecycle/lifecycle';
import { backupFolder, holderFiles, keyFile, promptShares } from '@org/vault-lifecycle/node';
import { createFakeCluster } from '@org/vault-lifecycle/testing';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    server: { type: 'string', default: 'fake' },
    holders: { type: 'string' },
    folder: { type: 'string' },
    paper: { type: 'boolean' },
  },
});
const isReal = values.holders !== undefined;
const threshold = 3;
if (positionals.length > 0 && !isReal)
  usageError('Your own servers need --holders: nobody has the keys of the simulated ones.');
if ((positionals.length > 0 || values.paper) && values.folder === undefined)
  usageError('Pass --folder: without it, envelopes and sheets are deleted at the end.');
// Loaded now, so that a missing package stops the ceremony before there are keys.
const paper = values.paper ? await import('./05-paper-sheets.ts') : undefined;

type Person = Parameters<typeof holderFiles>[1][number];

/** The people in `--holders`, or simulated ones. */
const people: readonly Person[] = isReal
  ? JSON.parse(new TextDecoder('utf-8', { fatal: true }).decode(readFileSync(values.holders as string)))
  : [
      { name: 'Alice', age: 'age1tfnnydkv4fgysflxmrj6mtts5et4ful4u8q7tqp9aeuhx8ed0unqwpxd0d' },
      { name: 'Bob', age: 'age1m07q6cvcdlvnxqwpf7rp30vh438plvw77079pndg4smap696r3lssq8req' },
      { name: 'Carol', age: 'age1udahghvrr7l50rkjddp2wt6a925qr5sja5crfen4arvatak5p5zq3xzj6c' },
      { name: 'Dan', age: 'age174rff8j40jddvylxjzpg48m5precctntydrc6wj3w49ewcgpca8qjsdhhn' },
      { name: 'Eve', age: 'age1z6sflc2se65zhdgdllvf624d5surrazet3ug9l4gg3dhzdvez9sqce0cp2' },
      { name: 'Frank', age: 'age1k2jln87ggzthxetd6tru879z9uy4up7am59untsds97tzqfjs3vse8w243' },
    ];
const [leaving, joining] = people.slice(-2) as [Person, Person];
const before = people.filter(person => person !== joining);
const after = people.filter(person => person !== leaving);

/** The shares of the simulated holders. Real people decrypt their own envelopes, and this stays empty. */
const decrypted = new Map<string, string>();
const readEnvelopes =
  (holders: readonly Person[]) =>
  ({ keys = [] }: ClusterKeys): void => {
    decrypted.clear();
    if (!isReal)
      for (const [index, { name }] of holders.entries()) decrypted.set(name, keys[index] as string);
  };

/** Prompts the holders for `needed` shares. */
function collectShares(holders: readonly Person[], needed: number): AsyncIterable<HeldShare> {
  const names = holders.map(({ name }) => name);
  if (isReal) return promptShares({ threshold: needed, holders: names });
  return (async function* () {
    for (const holder of names) yield { holder, share: decrypted.get(holder) as string };
  })();
}

const log = (text: string): void => console.log(text);
const onEvent = (event: CeremonyEvent): void => {
  if (event.type === 'share') log(`   ${event.holder}: share ${event.taken} of ${event.needed}`);
  else if (event.type === 'unusable') log(`   not usable: ${event.problem}`);
  else log(`   ${event.step}: ${event.detail}`);
};

const servers = positionals.length > 0 ? ownServers() : values.server === 'fake' ? fake() : await real();
const folder = values.folder ?? mkdtempSync(join(tmpdir(), 'ceremony-'));
mkdirSync(folder, { recursive: true });
try {
  await ceremony(servers.nodes, servers.vault);
} finally {
  await servers.stop();
  if (values.folder === undefined) rmSync(folder, { recursive: true });
}

async function ceremony(nodes: readonly ClusterNode[], vault: VaultClient): Promise<void> {
  log(`1. A cluster, and ${before.length} envelopes in ${join(folder, 'first')}`);
  const first = holderFiles(join(folder, 'first'), before, { threshold, rootTokenTo: 'nobody' });
  const login = join(folder, 'admin.json');
  const asAdmin = async (client: VaultClient): Promise<VaultClient> => {
    const { client_token } = await client.auth.approle().login(JSON.parse(readFileSync(login, 'utf8')));
    return client.withToken(client_token);
  };
  const all = 'path "*" { capabilities = ["create", "read", "update", "patch", "delete", "list", "sudo"] }';
  // No envelope has the root token, so a run that fails before the administrator can log in leaves it here.
  const rescue = await keyFile(join(folder, 'unfinished.json'));
  const rescued = await rescue.load();
  if (rescued === undefined) await rescue.prepare();
  if (rescued?.keys?.length) await first.save(rescued);
  const { rootTokenRevoked } = await bootstrapCluster(
    nodes,
    {
      init: first.init,
      keyStore: first,
      onKeys: readEnvelopes(before),
      policies: { admin: all },
      appRoles: { approle: { admin: { token_policies: ['admin'], token_ttl: '1h' } } },
      deliver: ({ role_id, secret_id }) =>
        writeFileSync(login, JSON.stringify({ role_id, secret_id }), { mode: 0o600 }),
      admin: asAdmin,
    },
    {
      onEvent: ({ step, status, node = '' }) => status === 'done' && log(`   ${step} ${node}`),
      ...(rescued && { token: rescued.root_token, shares: collectShares(before, threshold) }),
    },
  )
    .catch(async (error: unknown) => {
      if (error instanceof KeysNotHandedOverError && positionals.length > 0) {
        if (rescued === undefined) await saveUntilDone(rescue, error.takeKeys());
        log(
          `   ${rescue.name} has the root token and any unsaved shares, in plaintext. ` +
            'Fix the error and run this again.',
        );
      }
      throw error;
    })
    // Opening the file again frees the space that was reserved for it.
    .finally(() => keyFile(rescue.name).catch((error: Error) => log(`   ${error.message}`)));
  if (rootTokenRevoked) rmSync(rescue.name, { force: true });
  printSheets(join(folder, 'first'));
  const admin = await asAdmin(vault);

  log('2. A rehearsal: does every share work?');
  const rehearsal = await rehearseShares(admin, collectShares(before, before.length), { onEvent });
  log(`   proven: ${rehearsal.proven.join(', ')}; wrong: ${rehearsal.wrong.join(', ') || 'none'}`);

  log(
    `3. ${leaving.name} leaves and ${joining.name} joins: new shares for all, in ${join(folder, 'second')}`,
  );
  const second = holderFiles(join(folder, 'second'), after, { threshold, rootTokenTo: 'nobody' });
  const report = await rekeyCluster(
    admin,
    {
      ...second.init,
      shares: collectShares(before, threshold),
      keyStore: second,
      backup: backupFolder(join(folder, 'backups')),
      onKeys: readEnvelopes(after),
      newShares: collectShares(after, after.length),
      datePolicy: 'key-shares',
    },
    { onEvent },
  );
  log(`   valid: the ${report.valid} shares; ${report.detail}`);
  if (report.valid === 'new') printSheets(join(folder, 'second'));
  for (const step of report.nextSteps) log(`   next: ${step}`);

  log('4. A root token for one job');
  await withRootToken(
    admin,
    collectShares(after, threshold),
    async root => log(`   the job runs as ${(await root.auth.token.lookupSelf()).policies.join()}`),
    { onEvent },
  );

  const ages = await readKeyAges(admin, { datePolicy: 'key-shares' });
  log(`5. Shares of ${ages.shares.madeAt?.toISOString()}; root tokens alive: ${ages.rootTokens.length}`);
}

/** The keys are only in this process, so it must not exit before they are saved. */
async function saveUntilDone(store: KeyStore, keys: ClusterKeys): Promise<void> {
  for (;;) {
    try {
      return await store.save(keys);
    } catch (error) {
      log(`   Do not stop this program: only it has the keys. Make ${store.name} writable (${error}).`);
      await sleep(5000);
    }
  }
}

function printSheets(envelopes: string): void {
  for (const sheet of paper?.writeSheets(envelopes) ?? []) log(`   print: ${sheet}`);
}

function usageError(problem: string): never {
  console.error(problem);
  process.exit(2);
}

interface Servers {
  readonly nodes: readonly ClusterNode[];
  readonly vault: VaultClient;
  stop(): unknown;
}

function ownServers(): Servers {
  const nodes = positionals.map(item => {
    const [id = '', address = ''] = item.split('=');
    return { id, vault: new VaultClient({ address }) };
  });
  const addresses = nodes.map(node => node.vault.nodes[0] as string);
  return {
    nodes,
    vault: new VaultClient({ address: addresses[0] as string, nodes: addresses }),
    stop: () => {},
  };
}

function fake(): Servers {
  const cluster = createFakeCluster({ nodes: 3 });
  const { transport } = cluster;
  const fastForward = setInterval(() => cluster.clock.advance(500), 20);
  const addresses = cluster.nodes.map(node => node.url);
  return {
    nodes: cluster.nodes.map(({ id, url }) => ({ id, vault: new VaultClient({ address: url, transport }) })),
    vault: new VaultClient({ address: addresses[0] as string, nodes: addresses, transport }),
    stop: () => clearInterval(fastForward),
  };
}

async function real(): Promise<Servers> {
  const { flavorIdOf, startCluster } = await import('../test/servers/index.ts');
  const names: Record<string, string> = { openbao: 'openbao-2.7.2', vault: 'vault-1.21.4' };
  const flavor = flavorIdOf(names[values.server] ?? values.server);
  const cluster = await startCluster({ flavor, nodes: 3 });
  const addresses = cluster.nodes.map(node => node.address);
  return {
    nodes: cluster.nodes.map(({ id, address }) => ({ id, vault: new VaultClient({ address }) })),
    vault: new VaultClient({ address: addresses[0] as string, nodes: addresses }),
    stop: () => cluster.stop(),
  };
}
