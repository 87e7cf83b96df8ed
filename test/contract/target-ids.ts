import type { FakeFlavor } from '../../src/testing/index.ts';
import type { FlavorId } from '../servers/index.ts';

/** A release line of a product, and the key of the table of facts. */
export type Line = 'openbao-2.7' | 'openbao-2.6' | 'vault-1.21';

export type TargetId = `fake-${FakeFlavor}` | FlavorId;

/**
 * How the clients of a run reach a cluster.
 *
 * - `leader`: their first node is the active node.
 * - `standby`: their first node is a standby.
 * - `balancer`: they have one address, and each connection goes to the next node.
 */
export type Entry = 'leader' | 'standby' | 'balancer';

export interface Target {
  readonly id: TargetId;
  readonly line: Line;
  /** The real server; `undefined` for the fake. */
  readonly flavor: FlavorId | undefined;
  readonly version: string;
}

/** Every target that the contract suite runs on. */
export const targets: Readonly<Record<TargetId, Target>> = {
  'fake-openbao-2.7': fake('openbao-2.7', '2.7.2'),
  'fake-openbao-2.6': fake('openbao-2.6', '2.6.2'),
  'fake-vault-2.0': { ...fake('vault-1.21', '2.0.1'), id: 'fake-vault-2.0' },
  'fake-vault-1.21': fake('vault-1.21', '1.21.0'),
  'openbao-2.7.2': server('openbao-2.7.2', 'openbao-2.7', '2.7.2'),
  'openbao-2.6.2': server('openbao-2.6.2', 'openbao-2.6', '2.6.2'),
  'vault-1.21.0': server('vault-1.21.0', 'vault-1.21', '1.21.0'),
  'openbao-2.7.1': server('openbao-2.7.1', 'openbao-2.7', '2.7.1'),
  'openbao-2.7.0': server('openbao-2.7.0', 'openbao-2.7', '2.7.0'),
  'openbao-2.6.1': server('openbao-2.6.1', 'openbao-2.6', '2.6.1'),
  'vault-1.21.4': server('vault-1.21.4', 'vault-1.21', '1.21.4'),
  'vault-1.21.3': server('vault-1.21.3', 'vault-1.21', '1.21.3'),
  'vault-1.21.2': server('vault-1.21.2', 'vault-1.21', '1.21.2'),
  // These versions use the facts of the nearest release line.
  'vault-1.19.0': server('vault-1.19.0', 'vault-1.21', '1.19.0'),
  'vault-2.0.1': server('vault-2.0.1', 'vault-1.21', '2.0.1'),
};

export const fakeTargets: readonly TargetId[] = [
  'fake-openbao-2.7',
  'fake-openbao-2.6',
  'fake-vault-2.0',
  'fake-vault-1.21',
];

/** The flavor of the fake that stands for a target. */
export function fakeFlavorOf({ id, line }: Target): FakeFlavor {
  return id.includes('vault-2.') ? 'vault-2.0' : line;
}

function fake(line: Line, version: string): Target {
  return { id: `fake-${line}`, line, flavor: undefined, version };
}

function server(flavor: FlavorId, line: Line, version: string): Target {
  return { id: flavor, line, flavor, version };
}
