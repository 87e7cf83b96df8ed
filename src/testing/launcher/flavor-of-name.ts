import { basename } from 'node:path';
import { type FakeFlavor, flavors } from '../wire/flavor.ts';

export const flavorOfCommand = { vault: 'vault-1.21', bao: 'openbao-2.7' } as const;

export interface CalledAs {
  /** `vault`, `bao`, or the launcher's own name. */
  readonly name: string;
  readonly flavor: FakeFlavor;
  /** A shim, such as pnpm's, has started the file itself: the command may have had any name. */
  readonly guessed: boolean;
}

/** The flavor to imitate: by the name of the command, unless the environment says otherwise. */
export function calledAs(path: string, env: NodeJS.ProcessEnv): CalledAs | { readonly problem: string } {
  const name = env['VAULT_FAKE_COMMAND'] || basename(path).replace(/\.(?:[cm]?[jt]s|exe)$/, '');
  const wanted = env['VAULT_FAKE_FLAVOR'];
  if (wanted === undefined || wanted === '') {
    const guessed = path.includes('node_modules') && basename(path) === 'vault-fake.js';
    return { name, flavor: flavorOfCommand[name === 'vault' ? name : 'bao'], guessed };
  }
  const flavor = flavors.find(one => one === wanted);
  return flavor === undefined
    ? { problem: `VAULT_FAKE_FLAVOR: must be one of ${flavors.join(', ')}` }
    : { name, flavor, guessed: false };
}
