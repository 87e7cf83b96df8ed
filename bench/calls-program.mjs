// One build of this package in a process of its own. It runs the call that the parent names, and sends its cost.
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

const [, , checkout, folder] = process.argv;
const load = file => import(pathToFileURL(join(checkout, 'dist', file, 'index.js')));
const { VaultClient, appRole, openSession } = await load('');
const { transit } = await load('engines');
const { saveSnapshot } = await load('lifecycle');
const { fileSink } = await load('node');
const { readFolder } = await load('secrets');
const vault = new VaultClient({ address: process.env.VAULT_ADDR, token: process.env.VAULT_TOKEN });
const times = (length, work) => Array.from({ length }, (_, at) => work(at));

/** Each entry prepares its input, and returns the work to time. */
const calls = {
  write(fields) {
    const data = Object.fromEntries(
      times(fields, at => [`field-${at}`, crypto.randomUUID().repeat(1 + fields / 10)]),
    );
    return () => vault.kv('secret').write(`written-${fields}`, data);
  },
  login(atOnce) {
    const method = appRole({ roleId: 'app', secretId: 'bench' });
    const client = new VaultClient({ address: process.env.VAULT_ADDR });
    return () => Promise.all(times(atOnce, async () => (await openSession(client, method)).close()));
  },
  readFolder: secrets => () => expectLength(secrets, readFolder(vault, 'secret', `folder-${secrets}`)),
  encryptMany(length) {
    const values = times(length, () => crypto.randomUUID());
    return () => expectLength(length, transit(vault).encryptMany('key', values));
  },
  snapshot: () => async () => {
    const file = join(folder, `${process.pid}.snap`);
    await saveSnapshot(vault, fileSink(file));
    await rm(file);
  },
};

async function expectLength(expected, items) {
  const { length } = await Array.fromAsync(items);
  if (length !== expected) throw new Error(`got ${length} of ${expected} results`);
}

process.on('disconnect', () => process.exit());
process.on('message', async ({ call, size, forMs }) => {
  const work = calls[call](size);
  const [cpu, fromMs] = [process.cpuUsage(), performance.now()];
  let count = 0;
  for (; performance.now() - fromMs < forMs; count++) await work();
  const { user, system } = process.cpuUsage(cpu);
  process.send({ ms: (performance.now() - fromMs) / count, cpuMs: (user + system) / 1000 / count });
});
process.send('ready');
