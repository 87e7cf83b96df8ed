import type { KeyLines } from './key-lines.ts';

/**
 * Matches one JSON token, if the text after it is valid there. `JSON.parse` cannot locate damage for us: its
 * errors quote the text, which has keys in it, and often give no position.
 */
const token =
  /\s*(?:[{[:]|,(?!\s*[\]}])|[\]}]|(?:"(?:[^"\\\n]|\\.)*"|-?[\d.eE+]+|true|false|null)(?=\s*[,:\]}]))/y;

const keyField = /"(?:(?:unseal_|recovery_)?keys(?:_b64|_base64|_hex)?|root_token)"\s*:/;

/** Finds the JSON object with the keys among the other output of a shell. Returns `undefined` if there is none. */
export function readJson(file: KeyLines): unknown {
  const text = file.lines.join('\n');
  const indexAt = (offset: number): number => text.slice(0, offset).split('\n').length - 1;
  const start = /\{\s*(?:"|$)/g;
  const textStart = text.search(/\S/);
  let found: unknown;
  for (let match = start.exec(text); match !== null; match = start.exec(text)) {
    const { end, isComplete } = scan(text, match.index);
    start.lastIndex = end;
    const object = text.slice(match.index, end);
    // The keys are the first field, so damage may come before any of their names is complete.
    if (!keyField.test(object) && (isComplete || found !== undefined || match.index > textStart)) continue;
    const value = isComplete ? parseJson(object) : undefined;
    if (value === undefined) {
      const rest = text.slice(end);
      if (!isComplete && !rest.includes('}'))
        throw file.error(
          indexAt(text.trimEnd().length),
          'is cut off: its end is missing. Look for another copy',
        );
      const offset = isComplete ? match.index : end + rest.search(/\S/);
      throw file.error(indexAt(offset), 'is damaged: it is not valid JSON');
    }
    if (found !== undefined && JSON.stringify(found) !== JSON.stringify(value))
      throw file.error(
        indexAt(match.index),
        'has keys twice; put the keys of each cluster in their own file',
      );
    found = value;
  }
  return found;
}

/** Returns where the object that begins at `start` ends, or where it stops being JSON. */
function scan(text: string, start: number): { readonly end: number; readonly isComplete: boolean } {
  let end = start;
  let depth = 0;
  do {
    token.lastIndex = end;
    const last = token.exec(text)?.[0].at(-1);
    if (last === undefined) return { end, isComplete: false };
    end = token.lastIndex;
    depth += Number('{['.includes(last)) - Number(']}'.includes(last));
  } while (depth > 0);
  return { end, isComplete: true };
}

/** Returns `undefined` if the text is not valid JSON. */
export function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
