import { InvalidInputError, VaultError } from '../../core/errors.ts';
import type { ShareSource } from '../../seal/shares/share-source.ts';
import { catchRecordError, notFound, sealedNamespace, unknownLayout } from './errors.ts';
import type { SnapshotIndex } from './index-snapshot.ts';
import { decryptRecord, type Keyring } from './keyring.ts';
import { readJson, readString } from './record-parsers.ts';
import { rootKeyRecord, type Unlocked, type UnlockInput, unlock } from './unlock.ts';

interface Namespace {
  /** The path, with a trailing slash, or `''` for the root namespace. */
  readonly path: string;
  /** The prefix of the names of its records. */
  readonly prefix: string;
  readonly core: ReadonlyMap<string, Uint8Array>;
  /** `undefined` if the namespace has its own seal and no shares were given for it. */
  readonly keyring: Keyring | undefined;
  /** The keyring of its parent. */
  readonly parentKeyring?: Keyring;
  readonly wrongShares: readonly string[];
}

export type UnsealedNamespace = Namespace & { readonly keyring: Keyring };

export interface Namespaces {
  /** The namespaces by prefix, parents first. Those below a sealed namespace are unknown. */
  readonly all: ReadonlyMap<string, Namespace>;
  /** The error from a namespace record that could not be read, in which case `all` is incomplete. */
  readonly problem: VaultError | undefined;
}

type Keys = Pick<UnlockInput, 'signal' | 'onEvent'> & { readonly shares: ReadonlyMap<string, ShareSource> };

/** Traverses all namespaces from the root, and unseals those for which there are shares. */
export async function openNamespaces(
  index: Pick<SnapshotIndex, 'core'>,
  { keyring, wrongShares }: Pick<Unlocked, 'keyring' | 'wrongShares'>,
  keys: Keys,
): Promise<Namespaces> {
  const coreOf = (prefix: string): Namespace['core'] => index.core.get(prefix) ?? new Map();
  const all = new Map<string, Namespace>([
    ['', { path: '', prefix: '', core: coreOf(''), keyring, wrongShares }],
  ]);
  let problem: VaultError | undefined;
  for (const { prefix, core, keyring: parentKeyring } of all.values()) {
    for (const [name, value] of core) {
      if (parentKeyring === undefined || !/^core\/namespaces(?:\/|$)/.test(name)) continue;
      const child = await catchRecordError(async () =>
        readNamespace(prefix + name, await decryptRecord(parentKeyring, prefix + name, value)),
      );
      if (child instanceof VaultError) problem ??= child;
      else if (!all.has(child.prefix) && child.path !== '')
        all.set(
          child.prefix,
          await unsealNamespace(
            { ...child, core: coreOf(child.prefix), keyring: parentKeyring, parentKeyring, wrongShares: [] },
            keys,
          ),
        );
    }
  }
  for (const path of keys.shares.keys()) {
    if (path === '' || !findNamespace({ all, problem }, path).core.has(rootKeyRecord))
      throw new InvalidInputError(optionOf(path), 'is not a namespace with a seal of its own; leave it out');
  }
  return { all, problem };
}

export function findNamespace({ all, problem }: Namespaces, path: string): UnsealedNamespace {
  for (const { keyring, ...namespace } of all.values()) {
    if (!path.startsWith(namespace.path)) continue;
    if (keyring === undefined) throw sealedNamespace(namespace.path);
    if (namespace.path === path) return { ...namespace, keyring };
  }
  throw problem ?? notFound(`no namespace ${path}; namespaces() lists them`);
}

function readNamespace(record: string, plain: Uint8Array): Pick<Namespace, 'path' | 'prefix'> {
  const { path, uuid } = readJson(record, plain);
  return { path: readString(record, path), prefix: `namespaces/${readString(record, uuid)}/` };
}

/**
 * Replaces the inherited keyring if the namespace has its own seal. The configuration of that seal is
 * encrypted with the parent's keyring.
 */
async function unsealNamespace(namespace: UnsealedNamespace, keys: Keys): Promise<Namespace> {
  const { path, prefix } = namespace;
  if (!namespace.core.has(rootKeyRecord)) return namespace;
  const shares = keys.shares.get(path);
  if (shares === undefined) return { ...namespace, keyring: undefined };
  const name = 'core/seal-config';
  const config = namespace.core.get(name);
  if (config === undefined) throw unknownLayout(prefix + name, 'is missing');
  const core = new Map(namespace.core).set(
    name,
    await decryptRecord(namespace.keyring, prefix + name, config),
  );
  const { keyring, wrongShares } = await unlock({ ...keys, prefix, core, shares, option: optionOf(path) });
  return { ...namespace, keyring, wrongShares };
}

function optionOf(path: string): string {
  return `namespaceShares[${JSON.stringify(path.slice(0, -1))}]`;
}
