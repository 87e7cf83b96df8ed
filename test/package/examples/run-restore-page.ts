import { programOf } from '../../e2e/long/manual-on-terminal.ts';
import { type Operator, programIn } from './run-operator.ts';

interface Target {
  readonly addresses: readonly string[];
  readonly ca?: string | undefined;
  /** The `url` of a `restartCommand`. */
  readonly restartUrl: string;
}

/** Builds the program of docs/restore.md that has these words, with the variables that the page assumes. */
export function restorePageIn(
  folder: string,
  words: string,
  { addresses, ca, restartUrl }: Target,
): Operator {
  const options = { address: addresses[0], nodes: addresses.slice(1), tls: ca && { ca } };
  const contents = `
    import { VaultClient } from '@org/vault-lifecycle';
    const vault = new VaultClient({ ...${JSON.stringify(options)}, token: process.env.VAULT_TOKEN });
    const staging = vault;
    const nodes = vault.nodes.map((address, at) => ({ id: 'node' + (at + 1), vault: vault.withNode(address) }));
    const restart = ({ id }) => fetch('${restartUrl}/' + id);
    ${programOf('restore.md', words)}`;
  return programIn(folder, contents);
}
