import { InvalidInputError } from '../../core/errors.ts';
import { readOptions } from '../../core/options/read-options.ts';
import { cannot, type OptionTable } from '../../core/options/table.ts';
import { propertiesOf } from '../../core/properties-of.ts';
import { asFolder } from '../kv/walk-folders.ts';
import type { CopyFolderOptions, FolderPlace, MoveFolderOptions, WithSession } from './transfer-folder.ts';

const unsupported = { planOnly: cannot.plan, cas: cannot.checkAndSet };

export const movePlan: OptionTable<WithSession<MoveFolderOptions>> = {
  from: 'value',
  to: 'value',
  overwrite: 'strict flag',
  purge: 'strict flag',
  concurrency: 'value',
  onProgress: 'callback',
  signal: 'value',
  timeoutMs: 'value',
  onError: { ignored: 'the call goes on after a failed secret, and then throws a FolderIncompleteError' },
  ...unsupported,
};

/** One plan may serve a copy, and later the move. */
export const copyPlan: OptionTable<WithSession<CopyFolderOptions>> = { ...movePlan, purge: 'unused' };

const place: OptionTable<FolderPlace> = {
  mount: 'value',
  path: 'value',
  vault: 'undeclared',
  ...unsupported,
};
const foreignSource: OptionTable<FolderPlace> = {
  ...place,
  vault: { ignored: 'pass the client of the source as the first argument' },
};

/** Checks `from` and `to`. They are not `nested` options, because each has a client to compare a `token` with. */
export function checkPlaces(where: string, plan: WithSession<CopyFolderOptions>, vault: object): void {
  for (const side of ['from', 'to'] as const) {
    if (typeof plan[side]?.path !== 'string')
      throw new InvalidInputError(side, 'must be { mount, path }; the path "" is the whole engine');
    for (const part of ['mount', 'path'] as const) asFolder(`${side}.${part}`, plan[side][part]);
  }
  const named = propertiesOf(plan.from).vault;
  const isOwn = named === vault || propertiesOf(named).vault === vault;
  readOptions(`${where} (from)`, plan.from, isOwn ? place : foreignSource, vault);
  readOptions<FolderPlace>(`${where} (to)`, plan.to, place, plan.to.vault ?? vault);
}
