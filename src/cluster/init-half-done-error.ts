import { VaultError, type VaultErrorOptions } from '../core/errors.ts';

/**
 * Thrown when a server was stopped in the middle of an initialization or a join. Its storage holds partial
 * raft state that can be neither completed nor unsealed, and no data that exists only there. Restart the
 * server with an empty data directory.
 */
export class InitHalfDoneError extends VaultError {
  /** @internal */
  static override readonly vaultBrand: string = 'InitHalfDoneError';
  override readonly name: string = 'InitHalfDoneError';
  readonly node: string;

  constructor(node: string, options: VaultErrorOptions & { readonly during?: 'init' | 'join' } = {}) {
    const { during = 'init' } = options;
    const what =
      during === 'init'
        ? `${node} holds a partially initialized cluster ("cluster already has state"): an earlier init was interrupted, or was given a PGP key that cannot encrypt. Nobody has keys to it and it holds no data`
        : `${node} was stopped while it was joining, and cannot resume ("cluster already has state"). It holds no data that the other nodes do not have`;
    super(
      'INIT_HALF_DONE',
      `${during}: ${what}. Stop this node, move its data directory aside, start it with an empty one, and run this again`,
      options,
    );
    this.node = node;
  }
}
