import { createHash, randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { checkInteger } from '../../core/check-number.ts';
import { type Clock, systemClock } from '../../core/clock.ts';
import { InvalidInputError } from '../../core/errors.ts';
import type { ClusterKeys, KeyStore, KeyStoreScheme } from '../../lifecycle/index.ts';
import { EnvelopeFolder } from './envelope-folder.ts';
import { type Envelope, EnvelopeSealer, fileNames } from './envelopes.ts';
import type { LineInput } from './hidden-lines.ts';
import { type LetterFacts, markLetter, writeShareLetter, writeTokenLetter } from './holder-letter.ts';
import {
  type HolderList,
  hasSameHolders,
  listName,
  readHolderList,
  withChecks,
  writeHolderList,
} from './holder-list.ts';
import {
  type AgeHolder,
  type CheckedHolder,
  checkHolder,
  checkHolders,
  checkLine,
  type Holder,
  type PassphraseHolder,
} from './holders.ts';
import { primaryPgpKey, writePgpMessage } from './pgp-text.ts';

export interface HolderFilesOptions {
  /** So many holders must come together to open the cluster. */
  readonly threshold: number;
  /**
   * Who gets the root token: the name of a holder, somebody else with an age key, or `'nobody'`. Without it the holders
   * can make a new one; on OpenBao and Vault 2 they also need a login for that.
   */
  readonly rootTokenTo: AgeHolder | string;
  /** The name of the cluster, for the files. */
  readonly cluster?: string | undefined;
  /** The terminal on which holders type their passphrases. Default `process.stdin`. */
  readonly input?: LineInput | undefined;
  /** Where the questions for passphrases go. Default `process.stderr`. */
  readonly output?: { write(text: string): unknown } | undefined;
  readonly clock?: Clock | undefined;
}

type Filled = readonly [envelope: Envelope, secret: string];

/** A {@link KeyStore} that only the holders can open. */
export interface HolderFiles extends KeyStore {
  /** What `init` of the plan needs so that there is a share for every holder. */
  readonly init: KeyStoreScheme;
}

/**
 * Writes every key share into a file for its holder, encrypted so that only that holder can open it. Give each their
 * files, and keep only `holders.json`.
 *
 * With age there are two files for a holder: `key-share-alice.txt` explains what it is and how to open it, and has the
 * encrypted share at its end; `key-share-alice.age` has the encrypted share alone, because age opens no file with other
 * text in it. With PGP the server encrypts, and there is one file, `key-share-alice.asc`.
 *
 * A holder with `passphrase: true` needs no key pair. `prepare` asks them twice on a hidden prompt, before any key exists.
 *
 * `holders.json` lists the holders, the threshold and a check code for each share, and nothing secret. Keep it:
 * `promptShares` finds a wrong share with it.
 *
 * The files appear all at once, when every one of them was read back. `prepare` refuses a folder that is not empty.
 * `load` returns `undefined`, since only the holders can open their files.
 *
 * @throws {@link InvalidInputError} when a public key is wrong, or two holders have the same one.
 *
 * @example
 * ```ts
 * import { VaultClient } from '@org/vault-lifecycle';
 * import { bootstrapCluster } from '@org/vault-lifecycle/lifecycle';
 * import { holderFiles } from '@org/vault-lifecycle/node';
 *
 * const alice = 'age1ql3z7hjy54pw3hyww5ayyfg7zqgvc7w3j2elw8zmrj2kg5sfn9aqmcac8p';
 * const bob = 'age1lggyhqrw2nlhcxprm67z43rta597azn8gknawjehu9d9dl0jq3yqqvfafg';
 * const keyStore = holderFiles('envelopes', [{ name: 'Alice', age: alice }, { name: 'Bob', age: bob }], {
 *   threshold: 2,
 *   rootTokenTo: 'nobody',
 * });
 * const vault = new VaultClient({ address: 'https://vault-1.example:8200' });
 * await bootstrapCluster([{ id: 'vault-1', vault }], { keyStore, init: keyStore.init });
 * ```
 */
export function holderFiles(
  folder: string,
  holders: readonly (Holder | PassphraseHolder)[],
  options: HolderFilesOptions,
): HolderFiles {
  const checked = checkHolders(holders);
  const { threshold, clock = systemClock } = options;
  checkInteger('threshold', threshold, { min: 2, max: checked.length });
  const cluster = options.cluster === undefined ? undefined : checkLine(options.cluster, 'cluster');
  const tokenHolder = findTokenHolder(options.rootTokenTo, checked);
  const place = new EnvelopeFolder(folder);
  const pgpKeys = checked.flatMap(({ pgp }) => pgp ?? []);
  let last = { digest: '', attempt: '', saved: false };

  const forShares = checked.map((holder): Envelope => ({ holder, content: 'key-share' }));
  const forToken: Envelope[] = tokenHolder ? [{ holder: tokenHolder, content: 'root-token' }] : [];
  const sealer = new EnvelopeSealer([...forShares, ...forToken], options);

  /** What a holder gets, by the names of the files. */
  const filesOf = (envelope: Envelope, secret: string, set: string): [string, string][] => {
    const { holder, content } = envelope;
    const [letter, file = letter] = fileNames(envelope);
    const facts: LetterFacts = {
      set,
      holder: holder.name,
      cluster,
      number: checked.indexOf(holder) + 1,
      shares: checked.length,
      threshold,
      date: new Date(clock.nowMs()).toISOString().slice(0, 10),
      tool: toolOf(holder),
      file,
    };
    const text = content === 'key-share' ? writeShareLetter(facts) : writeTokenLetter(facts);
    const sealed = sealer.seal(envelope, secret);
    return fileNames(envelope).map(name => [name, name === letter ? text + sealed : sealed]);
  };

  const names = [...forShares.flatMap(fileNames), listName];
  const planned: HolderList = {
    cluster,
    threshold,
    holders: checked.map(({ name }) => name),
    publicKeys: checked.map(({ age, pgp = '', passphrase }) =>
      passphrase ? 'passphrase' : shortHash(age ?? primaryPgpKey(pgp)),
    ),
  };
  const savedList = (): Promise<HolderList | undefined> =>
    readHolderList(join(place.path, listName)).catch(() => undefined);
  const isSaved = async (list: HolderList, contents: readonly Filled[]): Promise<boolean> => {
    const saved = await savedList();
    return (
      saved !== undefined &&
      hasSameHolders(saved, list) &&
      isDeepStrictEqual(saved.checks, list.checks) &&
      (await place.has(new Map(contents.flatMap(fixedEnds))))
    );
  };

  return {
    name: place.path,
    keepsRootToken: tokenHolder !== undefined,
    init: {
      secret_shares: checked.length,
      secret_threshold: threshold,
      ...(pgpKeys.length > 0 && { pgp_keys: pgpKeys }),
    },
    get asksPeople() {
      return !last.saved && sealer.waiting.length > 0;
    },
    async prepare({ signal } = {}) {
      await place.prepare(names, forToken.flatMap(fileNames));
      await sealer.prepare(signal);
    },
    async save(keys) {
      const digest = createHash('sha256').update(JSON.stringify(keys)).digest('hex');
      if (digest === last.digest && last.saved) return;
      if (digest !== last.digest) last = { digest, attempt: randomUUID(), saved: false };
      const shares = sharesOf(keys, checked);
      const set = shortHash(shares.join());
      const list = await withChecks({ ...planned, set }, shares);
      const { root_token: token } = keys;
      const withToken = token === undefined ? [] : forToken.map((envelope): Filled => [envelope, token]);
      const withShares = forShares.map((envelope, at): Filled => [envelope, shares[at] as string]);
      if (!(await isSaved(list, [...withToken, ...withShares]))) {
        await sealer.prepare(); // keys that are copied from another store come without `prepare`
        // In this order: when the last share is there, after a run that was killed, the root token is there too.
        const files = new Map([
          ...withToken.flatMap(filled => filesOf(...filled, set)),
          [listName, writeHolderList(list)],
          ...withShares.flatMap(filled => filesOf(...filled, set)),
        ]);
        await place.publish(files, last.attempt);
      }
      sealer.forget();
      last.saved = true;
    },
    async load() {
      await place.nameLeftOver(names);
      return undefined;
    },
    async saveMark(mark) {
      const saved = await savedList();
      if (saved === undefined) return;
      for (const name of names)
        await place.edit(name, text =>
          name === listName ? writeHolderList({ ...saved, mark }) : markLetter(text, mark),
        );
    },
    async loadMark() {
      return (await savedList())?.mark;
    },
    async loadChecks() {
      return Object.values((await savedList())?.checks ?? {});
    },
    async hasOtherHolders() {
      const saved = await savedList();
      return saved !== undefined && !hasSameHolders(saved, planned);
    },
  };
}

function shortHash(data: string | Uint8Array): string {
  return createHash('sha256').update(data).digest('hex').slice(0, 12);
}

/**
 * The end of each file that is the same whenever the same keys are saved. age encrypts differently each time; there the check
 * codes in the list identify the shares.
 */
function fixedEnds([envelope, secret]: Filled): [string, string][] {
  const end = envelope.holder.pgp === undefined ? '' : writePgpMessage(Buffer.from(secret, 'hex'));
  return fileNames(envelope).map(name => [name, end]);
}

function toolOf({ age, pgp }: CheckedHolder): LetterFacts['tool'] {
  if (pgp !== undefined) return 'pgp';
  return age === undefined ? 'passphrase' : 'age';
}

function findTokenHolder(
  to: AgeHolder | string | undefined,
  holders: readonly CheckedHolder[],
): CheckedHolder | undefined {
  if (to === 'nobody') return undefined;
  const found =
    typeof to === 'object' ? checkHolder(to, 'rootTokenTo') : holders.find(({ name }) => name === to);
  if (found === undefined)
    throw new InvalidInputError(
      'rootTokenTo',
      "must be the name of a holder, somebody with an age key, or 'nobody'",
    );
  if (found.pgp === undefined) return found;
  const problem = `${found.name} uses PGP, and the server encrypts only the shares; name somebody with an age key, or 'nobody'`;
  throw new InvalidInputError('rootTokenTo', problem);
}

/** The shares in the order of the holders, each in the form that its holder can open. */
function sharesOf(keys: ClusterKeys, holders: readonly CheckedHolder[]): readonly string[] {
  const shares = keys.keys?.length ? keys.keys : (keys.recovery_keys ?? []);
  if (shares.length !== holders.length) {
    const problem = `there are ${shares.length} key shares for ${holders.length} holders; use "init" of this store in the plan`;
    throw new InvalidInputError('holderFiles', problem);
  }
  const encrypts = holders[0]?.pgp !== undefined;
  // A clear share has 33 bytes; a PGP message has more.
  if (shares.some(share => share.length > 66 !== encrypts)) {
    const problem = encrypts
      ? 'the server returned clear shares, though the holders use PGP'
      : 'the server encrypted the shares with PGP, though the holders use age';
    throw new InvalidInputError('holderFiles', `${problem}; use "init" of this store in the plan`);
  }
  return shares;
}
