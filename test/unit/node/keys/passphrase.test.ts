import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { VaultClient } from '../../../../src/client.ts';
import { Secret } from '../../../../src/core/secret.ts';
import { bootstrapCluster, keyStores, rekeyCluster } from '../../../../src/lifecycle/index.ts';
import { HiddenInput } from '../../../../src/node/keys/hidden-input.ts';
import { type HolderFilesOptions, holderFiles, shareFiles } from '../../../../src/node/keys/index.ts';
import { promptPassphrase } from '../../../../src/node/keys/passphrase.ts';
import { failure } from '../../../support/failure.ts';
import { createFakeCluster } from '../../../support/fakes.ts';
import { VirtualClock } from '../../../support/virtual-clock.ts';
import { memoryStore } from '../../seal/memory-store.ts';
import { openCluster } from '../../seal/open-cluster.ts';
import { keyboard } from './terminal.ts';

const good = 'canary words of Bob';
const alice = { name: 'Alice', age: 'age1ffnu458dfkhrunv3x9cjrtmhq5dhdj3x5yj23y87tmxfr7l7ne2s0f3tws' };

let folder: string;
beforeEach(() => {
  folder = join(mkdtempSync(join(tmpdir(), 'passphrase-')), 'envelopes');
});
afterEach(() => rmSync(join(folder, '..'), { recursive: true }));

const storeWith = (options: Partial<HolderFilesOptions>, passphrase: unknown = true) =>
  holderFiles(folder, [alice, { name: 'Bob', passphrase: passphrase as true }], {
    threshold: 2,
    rootTokenTo: 'nobody',
    ...options,
  });

async function enter(...typed: (string | Buffer)[]) {
  const { input, output } = keyboard(...typed);
  const lines = new HiddenInput(input, { where: 'test', keepsTabs: true });
  return {
    passphrase: await promptPassphrase('Bob', { lines, output, signal: undefined }),
    shown: output.shown,
  };
}

it.each([
  ['has fewer than 12 characters', ['canary äöüß\r']],
  ['has more than 1000 bytes', [`${'canary'.repeat(1000)}\r`]],
  ['has a tab', ['canary\twords of Bob\r']],
  ['begins or ends with white space', [`${good} \r`]],
  ['is not UTF-8', [Buffer.from(`${good}ä\r`, 'latin1')]],
  ['The two passphrases differ', [`${good}!\r`, `${good}?\r`]],
])('the prompt rejects a bad passphrase with the error "%s" and prompts again', async (problem, typed) => {
  const { passphrase, shown } = await enter(...typed, `${good}\r`, `${good}\r`);
  expect(passphrase).toBe(good);
  expect(shown).toContain(problem);
  expect(shown).not.toContain('canary');
});

it("extra input from one holder is never used as the next holder's passphrase", async () => {
  const other = 'canary words of Carol';
  const { input, output } = keyboard(`${good}\r`, `${`${good}\r`.repeat(3)}can`, `${other}\r`, `${other}\r`);
  const terminal = { lines: new HiddenInput(input, { where: 'test' }), output, signal: undefined };
  expect(await promptPassphrase('Bob', terminal)).toBe(good);
  expect(output.shown).toMatch(/Thank you, Bob\. Please wait\.\n$/);
  expect(await promptPassphrase('Carol', terminal)).toBe(other);
});

it('holderFiles rejects a holder with both a public key and a passphrase, and treats an empty public key as absent', () => {
  const withBob = (age: string | undefined) =>
    holderFiles(folder, [alice, { name: 'Bob', age: age as string, passphrase: true }], {
      threshold: 2,
      rootTokenTo: 'nobody',
    });
  expect(() => withBob('age1m07q6cvcdlvnxqwpf7rp30vh438plvw77079pndg4smap696r3lssq8req')).toThrow(
    'Bob: has a public key and "passphrase"',
  );
  for (const age of ['', undefined]) expect(withBob(age).asksPeople).toBe(true);
});

it('one backspace at the passphrase prompt erases a complete multibyte character', async () => {
  const typed = `\u007f${good}ä🔑\u007f\r`;
  expect((await enter(typed, typed)).passphrase).toBe(`${good}ä`);
});

it.each([
  ['Ctrl-C', () => keyboard(`${good}\r`, '\u0003'), 'holderFiles: aborted with Ctrl-C'],
  ['Ctrl-D', () => keyboard('\u0004'), 'the input ended before Bob chose a passphrase'],
  ['a pipe', () => ({ input: new PassThrough() }), 'the input is not a terminal'],
])('the cluster is not initialized when the passphrase prompt gets %s', async (_, streams, message) => {
  const fake = createFakeCluster({ nodes: 1 });
  const vault = new VaultClient({ address: fake.node('node1').url, transport: fake.transport });
  const keyStore = storeWith({ ...streams(), rootTokenTo: 'Bob' });
  const error = await failure(bootstrapCluster([{ id: 'node1', vault }], { keyStore, init: keyStore.init }));
  expect(error.message).toContain(message);
  expect((await vault.sys.sealStatus()).initialized).toBe(false);
});

it('the signal of bootstrapCluster aborts the passphrase prompt', async () => {
  const fake = createFakeCluster({ nodes: 1 });
  const vault = new VaultClient({ address: fake.node('node1').url, transport: fake.transport });
  const stop = new AbortController();
  const keyStore = storeWith({ ...keyboard(), output: { write: () => stop.abort() }, rootTokenTo: 'Bob' });
  const bootstrap = bootstrapCluster(
    [{ id: 'node1', vault }],
    { keyStore, init: keyStore.init },
    { signal: stop.signal },
  );
  expect((await failure(bootstrap)).message).toContain('holderFiles: aborted');
});

it('the signal of rekeyCluster aborts the passphrase prompt and restores the terminal', async () => {
  const { vault, keys: shares } = openCluster();
  const { input } = keyboard();
  const stop = new AbortController();
  const keyStore = storeWith({ input, output: { write: () => stop.abort({ wasRaw: input.isRaw }) } });
  const error = await failure(
    rekeyCluster(
      vault,
      { backup: false, ...keyStore.init, shares, keyStore, newShares: [] },
      { signal: stop.signal },
    ),
  );
  expect(error).toMatchObject({ code: 'ABORTED', cause: { wasRaw: true } });
  expect(input.isRaw).toBe(false);
});

it.each([
  ['never write a passphrase into the list', good],
  ['needs a public key', false],
  ['must return a string or a Secret', () => undefined],
  ['has a tab, a line break', async () => new Secret(`${good}\n`)],
])('holderFiles rejects a bad "passphrase" option of a holder with "%s"', async (problem, passphrase) => {
  const error = await failure((async () => await storeWith({}, passphrase).prepare())());
  expect(error).toMatchObject({ code: 'INVALID_INPUT', message: expect.stringContaining(problem) });
  expect(error.message).not.toContain('canary');
});

it('a keyStores group does not time out while one of its stores prompts for a passphrase, and its prepare() throws ABORTED on Ctrl-C', async () => {
  const [clock, terminal] = [new VirtualClock(), keyboard()];
  const stores = keyStores([keyStores([storeWith(terminal)], { clock }), memoryStore()], {
    atLeast: 1,
    clock,
  });
  const prepared = failure(stores.prepare());
  await expect.poll(() => terminal.output.shown, { timeout: 60_000 }).toContain('Bob, choose');
  await clock.advance(3_600_000);
  terminal.input.write('\u0003');
  expect((await prepared).code).toBe('ABORTED');
});

it('a keyStores group throws KeysExistError before any passphrase prompt if one of its stores already has keys', async () => {
  const terminal = keyboard();
  const used = Object.assign(memoryStore(), { keys: {} });
  expect((await failure(keyStores([storeWith(terminal), used]).prepare())).name).toBe('KeysExistError');
  expect(terminal.output.shown).toBe('');
});

it('the letter to a holder with a passphrase explains how to decrypt the share, and a later run does not prompt', {
  tags: 'heavy',
}, async () => {
  const keys = { keys: ['01'.repeat(33), '02'.repeat(33)] };
  await storeWith({}, () => new Secret(good)).save(keys);
  const read = (name: string): string => readFileSync(join(folder, name), 'utf8');
  expect(read('key-share-Bob.txt')).toContain('only your own passphrase opens this file');
  expect(read('key-share-Bob.txt')).not.toMatch(/secret key|key\.txt/);
  expect(readdirSync(folder).map(read).join()).not.toMatch(/canary|(?:02){33}/);

  const terminal = keyboard();
  const later = storeWith(terminal);
  expect((await failure(later.prepare())).name).toBe('KeysExistError');
  await later.save(keys);
  expect(await later.hasOtherHolders?.()).toBe(false);
  expect(terminal.output.shown).toBe('');

  const binary = Buffer.from(read('key-share-Bob.age').replaceAll(/-.*-/g, ''), 'base64');
  expect(binary.toString('latin1')).toMatch(/^-> scrypt \S{22} 18$/m);
  writeFileSync(join(folder, 'binary'), binary);
  const errorMessage = async (name: string) =>
    (await failure(shareFiles([join(folder, name)]).next())).message;
  expect(await errorMessage('key-share-Bob.txt')).toContain('"age -d key-share-Bob.age"');
  expect(await errorMessage('key-share-Bob.age')).toContain('"age -d key-share-Bob.age"');
  expect(await errorMessage('binary')).toContain('"age -d binary"');
});
