import { createHash, createHmac } from 'node:crypto';
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import fileSystem from 'node:fs/promises';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, onTestFinished } from 'vitest';
import { holderFiles } from '../../../../src/node/keys/holder-files.ts';
import { readHolderList } from '../../../../src/node/keys/holder-list.ts';
import type { AgeHolder } from '../../../../src/node/keys/holders.ts';
import { shareFiles } from '../../../../src/node/keys/share-files.ts';
import { failure } from '../../../support/failure.ts';
import { needsProgram } from '../../../support/needs-program.ts';
import { AgeKey } from './age/age-tool.ts';
import { openAge, readIdentity } from './age/open-age.ts';

/** Pairs that the real age-keygen made. */
const pairs = [
  [
    'AGE-SECRET-KEY-1AWAGSXJXWALY7UFFVVNGPMTHK5H87TW8KD8H86KW2979RS58SZ2SUJLLLJ',
    'age1ffnu458dfkhrunv3x9cjrtmhq5dhdj3x5yj23y87tmxfr7l7ne2s0f3tws',
  ],
  [
    'AGE-SECRET-KEY-1EU5SKHSCPERHZ468EZP69H6TSQH57Y4SQFRHM6RUGR43CZ53967QTVNRE3',
    'age12zu3jnlclnfmg3hjuxsylvaxejln42mrlg5wexu7tyddddd68ass67mhsk',
  ],
  [
    'AGE-SECRET-KEY-1QPXWVVXZMQQT4L7FL646SHH32Z55PR44WZR98V3E0G3EGMLRUGHQXH7DGS',
    'age1pfepkl2j6pa8vv5xskajgtjh56enwlwtz3espsnwdcg2hvw3ua9sddrzx3',
  ],
  [
    'AGE-SECRET-KEY-172STTH5KYUW90642HVSUS3EXK6TSL6PNFSER58XGQ7K5YUC5G7AQ7SF6Z4',
    'age1sk6tlm50y96mqu5hymlpez5laggs5zs267ntmup35h7rxglep4zsv6frhv',
  ],
];
const names = ['Alice', 'Bob O’Neil', '../carol'];
const holders: AgeHolder[] = names.map((name, at) => ({ name, age: pairs[at]?.[1] ?? '' }));
const share = (at: number): string => `${createHash('sha256').update(`${at}`).digest('hex')}0${at + 1}`;
const keys = {
  keys: names.map((_, at) => share(at)),
  keys_base64: names.map((_, at) => Buffer.from(share(at), 'hex').toString('base64')),
  root_token: 'canary-root',
};
const options = { threshold: 2, rootTokenTo: 'nobody', cluster: 'prod' } as const;

let parent: string;
let folder: string;
beforeEach(() => {
  parent = mkdtempSync(join(tmpdir(), 'holders-'));
  folder = join(parent, 'envelopes');
});
afterEach(() => rmSync(parent, { recursive: true, force: true }));

const envelopes = ['Alice', 'Bob-O-Neil', 'carol'].flatMap(name => [
  `key-share-${name}.age`,
  `key-share-${name}.txt`,
]);
const files = ['holders.json', ...envelopes];
const read = (name: string): string => readFileSync(join(folder, name), 'utf8');
const openWith = (at: number, text: string): string =>
  openAge(Buffer.from(text), readIdentity(pairs[at]?.[0] ?? '', 'test')).toString();

it('gives every holder a share that only they can open, and a text that explains it', async () => {
  const store = holderFiles(folder, holders, options);
  expect(store.init).toEqual({ secret_shares: 3, secret_threshold: 2 });
  await store.prepare();
  expect(readdirSync(parent)).toEqual([]);
  await store.save(keys);
  expect(readdirSync(folder).sort()).toEqual(files);
  expect(statSync(join(folder, 'key-share-Alice.age')).mode & 0o777).toBe(0o600);
  expect(statSync(folder).mode & 0o777).toBe(0o700);
  for (const [at, name] of ['Alice', 'Bob-O-Neil', 'carol'].entries()) {
    const sealed = read(`key-share-${name}.age`);
    const letter = read(`key-share-${name}.txt`);
    expect(openWith(at, sealed)).toBe(`${share(at)}\n`);
    expect(() => openWith((at + 1) % 3, sealed)).toThrow('the file is for another key');
    expect(letter.endsWith(sealed)).toBe(true);
    expect(letter).toContain(`Key share ${at + 1} of 3 of the Vault cluster prod`);
    expect(letter).toContain(`Holder:  ${names[at]}`);
    expect(letter).toContain('2 of the 3 holders');
    expect(letter).toContain(`age -d -i key.txt key-share-${name}.age`);
    for (const secret of [...keys.keys, ...keys.keys_base64, keys.root_token])
      expect(letter).not.toContain(secret);
  }
  expect(await store.load()).toBeUndefined();
  const list = await readHolderList(join(folder, 'holders.json'));
  expect(list).toMatchObject({ cluster: 'prod', threshold: 2, holders: names });
  const mac = createHmac('sha256', Buffer.from(share(0), 'hex'));
  mac.update('vault-lifecycle: check code of a key share, version 1');
  expect(list.checks?.['Alice']).toBe(mac.digest('hex').slice(0, 16));
  writeFileSync(join(folder, 'holders.json'), '{"threshold": 2');
  await expect(readHolderList(join(folder, 'holders.json'))).rejects.toThrow('is not a list of holders');
});

it('are opened by the command that the text names', async context => {
  needsProgram(context, 'age', 'age-keygen');
  const people = [new AgeKey(), new AgeKey()];
  try {
    const two = people.map((person, at) => ({ name: `holder ${at}`, age: person.recipient }));
    await holderFiles(folder, two, options).save({ keys: keys.keys.slice(0, 2) });
    for (const [at, person] of people.entries()) {
      const [, file = ''] = /age -d -i key\.txt (\S+)/.exec(read(`key-share-holder-${at}.txt`)) ?? [];
      expect(person.open(join(folder, file))).toBe(`${share(at)}\n`);
    }
  } finally {
    for (const person of people) person.remove();
  }
});

it('gives the root token to whom it was told to, and to nobody else', async () => {
  await holderFiles(folder, holders, { ...options, rootTokenTo: 'Alice' }).save(keys);
  expect(openWith(0, read('root-token-Alice.age'))).toBe('canary-root\n');
  expect(read('root-token-Alice.txt')).toContain('Root token of the Vault cluster prod');
  const other = { name: 'Dora', age: pairs[3]?.[1] ?? '' };
  folder = join(parent, 'second');
  await holderFiles(folder, holders, { ...options, rootTokenTo: other }).save(keys);
  expect(openWith(3, read('root-token-Dora.age'))).toBe('canary-root\n');
  for (const rootTokenTo of ['Erik', undefined as never])
    expect(() => holderFiles(folder, holders, { ...options, rootTokenTo })).toThrow(
      'rootTokenTo: must be the name',
    );
});

it('refuses two holders with the same key or name, and wrong numbers, before anything is made', () => {
  const [alice, bob, carol] = holders as [AgeHolder, AgeHolder, AgeHolder];
  const make =
    (...given: AgeHolder[]) =>
    () =>
      holderFiles(folder, given, options);
  const again = { name: 'Dora', age: ` ${alice.age.toUpperCase()}` };
  expect(make(alice, bob, again)).toThrow('Dora: has the same public key as Alice');
  expect(make(alice, { ...bob, name: 'alice' })).toThrow('alice: has the same name as Alice');
  expect(make(alice)).toThrow('holders: must be 2 to 255 people');
  expect(make(alice, { ...bob, name: 'Bob\nroot' })).toThrow('holders[1].name: must be one line');
  expect(make(alice, { ...bob, age: pairs[1]?.[0] ?? '' })).toThrow(`${bob.name}.age: is a secret key`);
  for (const threshold of [1, 4, 2.5])
    expect(() => holderFiles(folder, [alice, bob, carol], { ...options, threshold })).toThrow(
      'threshold: must be a whole number from 2 to 3',
    );
});

it('refuses a folder that is not empty, and leaves it as it is', async () => {
  mkdirSync(folder);
  await holderFiles(folder, holders, options).prepare(); // an empty one is as good as none
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, 'old'), 'old');
  const store = holderFiles(folder, holders, options);
  expect((await failure(store.prepare())).name).toBe('KeysExistError');
  await expect(store.save(keys)).rejects.toThrow(/cannot be created .* the files are complete in /);
  expect(readdirSync(folder)).toEqual(['old']);
});

it('goes on after it was killed between the last file and its name', async () => {
  await holderFiles(folder, holders, options).save(keys);
  renameSync(folder, `${folder}.killed.partial`);
  await expect(holderFiles(folder, holders, options).prepare()).rejects.toThrow('is not empty');
  expect(readdirSync(folder).sort()).toEqual(files);
});

it('keeps what an earlier run left that was killed before all files were there', async () => {
  await holderFiles(folder, holders, options).save(keys);
  const partial = `${folder}.killed.partial`;
  renameSync(folder, partial);
  const last = join(partial, envelopes[5] as string);
  writeFileSync(last, readFileSync(last, 'utf8').slice(0, -9));
  await expect(holderFiles(folder, holders, options).prepare()).rejects.toThrow(
    'has 6 of 7 files of an interrupted run',
  );
  expect(readdirSync(partial)).toHaveLength(7);
});

it('has no folder when a file does not read back, and goes on when called again', async () => {
  const store = holderFiles(folder, holders, options);
  const { readFile } = fileSystem;
  const replace = (by: typeof readFile): void => {
    fileSystem.readFile = by;
    syncBuiltinESMExports();
  };
  onTestFinished(() => replace(readFile));
  replace((async () => 'other') as unknown as typeof readFile);
  await expect(store.save(keys)).rejects.toThrow('does not read back as it was written');
  expect(readdirSync(parent)).toEqual([expect.stringMatching(/\.partial$/)]);
  replace(readFile);
  await store.save(keys);
  await store.save(keys); // the same keys again
  expect(readdirSync(parent)).toEqual(['envelopes']);
});

it('never writes a share that is not encrypted as its holder expects', async () => {
  const store = holderFiles(folder, holders, options);
  await expect(store.save({ keys: keys.keys.slice(1) })).rejects.toThrow(
    'there are 2 key shares for 3 holders',
  );
  await expect(store.save({ keys: keys.keys.map(key => key.repeat(9)) })).rejects.toThrow(
    'though the holders use age',
  );
  expect(readdirSync(parent)).toEqual([]);
});

it('leaves alone what a run for a folder with a longer name left', async () => {
  await holderFiles(folder, holders, options).save(keys);
  const partial = `${folder}.prod.killed.partial`;
  renameSync(folder, partial);
  await holderFiles(folder, holders, options).prepare();
  expect(readdirSync(partial).sort()).toEqual(files);
});

it('takes the same keys again in a later run, and no others', async () => {
  await holderFiles(folder, holders, options).save(keys);
  await holderFiles(folder, holders, options).save(keys);
  expect(readdirSync(parent)).toHaveLength(1);
  const others = { ...keys, keys: [...keys.keys].reverse() };
  await expect(holderFiles(folder, holders, options).save(others)).rejects.toThrow('cannot be created');
});

it('marks the list and the letters that are still there, and links the others by their set', async () => {
  const store = holderFiles(folder, holders, options);
  await store.save(keys);
  const early = { clusterId: 'c1', seal: 'shamir', shares: 3, threshold: 2 };
  await store.saveMark?.(early);
  await holderFiles(folder, holders, options).save(keys);
  const handedOut = read('key-share-carol.txt');
  rmSync(join(folder, 'key-share-carol.txt'));
  await store.saveMark?.({ ...early, generation: 'g1' });
  const { set, mark } = await readHolderList(join(folder, 'holders.json'));
  expect(mark).toEqual({ ...early, generation: 'g1' });
  expect(handedOut).toContain(`Set:     ${set}\nCluster: c1\nSeal:    shamir\n\n`);
  expect(handedOut).toContain('older backups open only with the shares of their time');
  expect(read('key-share-Alice.txt')).toContain('shamir\nGeneration: g1\n\n');
  expect(read('key-share-Alice.txt').endsWith(read('key-share-Alice.age'))).toBe(true);
  await expect(shareFiles([join(folder, 'key-share-Alice.txt')]).next()).rejects.toThrow(
    'key.txt key-share-Alice.age"',
  );
});

it('notices that a folder was written for another name or another key', async () => {
  await holderFiles(folder, holders, options).save(keys);
  const [alice, ...others] = holders as [AgeHolder, ...AgeHolder[]];
  const differs = (last: AgeHolder) => holderFiles(folder, [...others, last], options).hasOtherHolders?.();
  expect(await differs(alice)).toBe(false);
  expect(await differs({ ...alice, name: 'Dora' })).toBe(true);
  expect(await differs({ ...alice, age: pairs[3]?.[1] ?? '' })).toBe(true);
});

const named = (...given: string[]): AgeHolder[] =>
  holders.map((holder, at) => ({ ...holder, name: given[at] ?? holder.name }));

it('keeps names apart that differ in a vowel sign, and not those that differ in their encoding', async () => {
  await holderFiles(folder, named('मीना', 'मोना', 'علی\u200cرضا'), options).save(keys);
  expect(openWith(1, read('key-share-मोना.age'))).toBe(`${share(1)}\n`);
  expect(() => holderFiles(folder, named('Zo\u00eb', 'Zoe\u0308'), options)).toThrow('has the same name');
});

it('finds a name that is too long for the disk before there are keys', async () => {
  const name = '長'.repeat(90);
  const rootTokenTo = { name, age: pairs[3]?.[1] ?? '' };
  for (const store of [
    holderFiles(folder, named(name), options),
    holderFiles(folder, holders, { ...options, rootTokenTo }),
  ])
    await expect(store.prepare()).rejects.toThrow('ENAMETOOLONG; shorten');
  expect(readdirSync(parent)).toEqual([]);
});
