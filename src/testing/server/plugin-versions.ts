import type { Facts } from '../wire/flavor.ts';
import { goQuote } from '../wire/go-quote.ts';
import { errorResponse } from '../wire/server-error.ts';
import { type PluginType, pluginVersion } from './shipped-plugins.ts';

/** Returns a `plugin_version` as servers write it, such as `v1.0.0` for `1`, or rejects it. */
export function canonicalVersion(text: string, { flavor }: Facts): string {
  const [, numbers, suffix] = /^v?(\d+(?:\.\d+)*)((?:-[\w.~-]+)?(?:\+[\w.~-]+)?)$/.exec(text) ?? [];
  if (numbers === undefined) {
    const reason = flavor === 'vault-1.21' ? 'Malformed' : 'malformed';
    throw errorResponse(
      `version ${goQuote(text)} is not a valid semantic version: ${reason} version: ${text}`,
    );
  }
  const parts = numbers.split('.').map(Number);
  return `v${[...parts, 0, 0].slice(0, Math.max(3, parts.length)).join('.')}${suffix}`;
}

/** Returns the server's error for a version that its catalog lacks. The fake's catalog has only built-in plugins. */
export function missingVersion(
  facts: Facts,
  type: PluginType,
  name: string,
  version: string,
): string | undefined {
  if (version === pluginVersion(facts, type, name)) return undefined;
  return `plugin not found in the catalog: ${name}, version=${version}`;
}
