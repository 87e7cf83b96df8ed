import type { Facts } from '../../wire/flavor.ts';
import type { JsonObject } from '../../wire/json.ts';
import { DecodeFailure, frameDecoder, toBool, toInt, toText } from '../../wire/weak-decode.ts';

const decoders = { string: toText, int: toInt, bool: toBool } as const;

export type SettingTypes = Readonly<Record<string, 'string' | 'int' | 'bool'>>;

/** Returns the server's error for free-form settings that cannot be converted to their types. */
export function decodeProblem(settings: JsonObject, types: SettingTypes, facts: Facts): string | undefined {
  const problems = Object.entries(types)
    .map(([name, type]) => decoders[type](settings[name] ?? null, name, frameDecoder(facts)))
    .flatMap(result => (result instanceof DecodeFailure ? [result.text] : []));
  if (problems.length === 0) return undefined;
  return facts.openbao
    ? `decoding failed due to the following error(s):\n\n${problems.join('\n')}`
    : `${problems.length} error(s) decoding:\n\n* ${problems.sort().join('\n* ')}`;
}
