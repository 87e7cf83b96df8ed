// Makes the package replace a file that is open for reading: `beside-reader.ts FILE brief|lasting`.
import { deepEqual, equal, notEqual, rejects, throws } from 'node:assert/strict';
import { closeSync, openSync, readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { KeyStore } from '@org/vault-lifecycle/lifecycle';
import { cliToken, followAuditLog, holderFiles, keyFile } from '@org/vault-lifecycle/node';

/** Creates a file, or replaces it with other contents. */
type Write = (version: number) => Promise<void>;

const holders = [
  { name: 'Alice', age: 'age1tfnnydkv4fgysflxmrj6mtts5et4ful4u8q7tqp9aeuhx8ed0unqwpxd0d' },
  { name: 'Bob', age: 'age1m07q6cvcdlvnxqwpf7rp30vh438plvw77079pndg4smap696r3lssq8req' },
];

async function writeMark(store: KeyStore, version: number): Promise<void> {
  if (version === 1) await store.save({ keys: ['01'.repeat(33), '02'.repeat(33)] });
  await store.saveMark!({ clusterId: `cluster-${version}`, seal: 'shamir', shares: 2, threshold: 2 });
}

const writeEnvelopes: Write = version =>
  writeMark(holderFiles('envelopes', holders, { threshold: 2, rootTokenTo: 'nobody' }), version);

const writers: Readonly<Record<string, Write>> = {
  '.vault-token': version => cliToken({ HOME: process.cwd() }).store(`token-${version}`),
  'keys.json': async version => writeMark(await keyFile('keys.json'), version),
  'envelopes/holders.json': writeEnvelopes,
  'envelopes/key-share-Bob.txt': writeEnvelopes,
  async 'position.json'() {
    let entries = 0;
    for await (const _ of followAuditLog('audit.log', { positionFile: 'position.json' }))
      if (++entries === 2) break;
  },
};

const [file = '', duration] = process.argv.slice(2);
const write = writers[file]!;
await write(1);
const before = readFileSync(file, 'utf8');
const reader = openSync(file, 'r');

// If a later Wine allowed this rename, the rest would prove nothing.
writeFileSync('other', '');
throws(() => renameSync('other', file), { code: 'EPERM' });
const names = readdirSync(dirname(file));

if (duration === 'brief') {
  await Promise.all([write(2), sleep(1500).then(() => closeSync(reader))]);
  notEqual(readFileSync(file, 'utf8'), before);
} else {
  await rejects(write(2), /EPERM/);
  equal(readFileSync(file, 'utf8'), before);
}
deepEqual(readdirSync(dirname(file)), names);
