import { InvalidInputError } from '../../core/errors.ts';
import { unlessBlocked } from '../../http/errors/intermediary.ts';
import { readLive } from './open-folder.ts';
import type { Transfer } from './transfer-secret.ts';

/**
 * Throws if an empty source shows that the path is wrong. Otherwise returns a hint for `nextSteps`, because
 * the source is also empty after a finished move.
 */
export async function explainEmptySource({ from, to, source, call }: Transfer): Promise<string> {
  // A transfer does not need permission for these two requests.
  if (from.path !== '') {
    if (await readLive(from.kv, from.path.slice(0, -1), call).catch(unlessBlocked))
      throw new InvalidInputError(
        'from.path',
        'is one secret, not a folder; use get, write and delete for it',
      );
    if (source !== 'keep' && (await to.kv.list(to.path, call).catch(unlessBlocked))?.length === 0)
      throw new InvalidInputError(
        'from.path',
        'holds no secret, and neither does the target; check the path',
      );
  }
  return `${from.path || '/'}: holds no secret, so nothing was done; check the path, unless an earlier run moved it`;
}
