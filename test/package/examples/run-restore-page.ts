import { programOf } from '../../e2e/long/manual-on-terminal.ts';
import { type Operator, programIn } from './run-operator.ts';

interface Target {
  readonly addresses: readonly string[];
  readonly ca?: string | undefined;
  /** The `url` of a `restartCommand`. */
  readonly restartUrl: string;
}

export type RestoreProgram = 'first call' | 'every disk is lost' | 'rollback recipe' | 'staging recipe';

const programs: Record<RestoreProgram, string> = {
  'first call': programOf('restore.md', 'restoreSnapshot('),
  'every disk is lost': programOf('restore.md', 'rebuildCluster('),
  'rollback recipe': `
    import { rollBack } from '../../../examples/recipes/roll-back.ts';
    await rollBack(vault, restart, process.argv[2]);`,
  'staging recipe': `
    import { fillStaging } from '../../../examples/recipes/fill-staging.ts';
    await fillStaging(nodes, restart, process.argv[2]);`,
};

/** Builds a program or recipe of docs/restore.md, with the variables that the page assumes. */
export function restorePageIn(
  folder: string,
  name: RestoreProgram,
  { addresses, ca, restartUrl }: Target,
): Operator {
  const options = { address: addresses[0], nodes: addresses.slice(1), tls: ca && { ca } };
  const contents = `
    import { VaultClient } from '@org/vault-lifecycle';
    const vault = new VaultClient({ ...${JSON.stringify(options)}, token: process.env.VAULT_TOKEN });
    const nodes = vault.nodes.map((address, at) => ({ id: 'node' + (at + 1), vault: vault.withNode(address) }));
    const restart = ({ id }) => fetch('${restartUrl}/' + id);
    ${programs[name]}`;
  return programIn(folder, contents);
}
