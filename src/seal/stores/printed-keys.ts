import { InvalidInputError } from '../../core/errors.ts';
import { withoutColours } from '../shares/pasted-share.ts';
import type { ClusterKeys } from './key-store.ts';

/** Finds the keys in the text that `operator init` prints. Returns `undefined` for any other text. */
export function findPrintedKeys(text: string, where: string): ClusterKeys | undefined {
  const found = new Map<string, string>();
  for (const line of withoutColours(text).split(/[\r\n]/)) {
    const [, label, value = ''] =
      /^((?:Unseal|Recovery) Key \d+|Initial Root Token):\s*(.*)$/.exec(line.trim()) ?? [];
    if (label === undefined) continue;
    if (found.has(label) && found.get(label) !== value)
      throw new InvalidInputError(
        where,
        `has "${label}" twice; put the keys of each cluster in their own file`,
      );
    found.set(label, value);
  }
  if (found.size === 0) return undefined;
  const valuesOf = (kind: string): string[] =>
    [...found].filter(([label]) => label.startsWith(kind)).map(([, value]) => value);
  const recovery = valuesOf('Recovery');
  const token = found.get('Initial Root Token');
  return {
    keys_base64: valuesOf('Unseal'),
    ...(recovery.length > 0 && { recovery_keys_base64: recovery }),
    ...(token && { root_token: token }),
  };
}
