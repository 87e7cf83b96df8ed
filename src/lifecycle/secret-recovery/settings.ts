import { isSame } from '../../core/json.ts';
import type { Kv2Metadata } from '../../secrets/routes.ts';

export const settings = [
  'max_versions',
  'cas_required',
  'metadata_cas_required',
  'delete_version_after',
  'custom_metadata',
] as const;
export type Setting = (typeof settings)[number];

/** Returns the value of a setting to compare and to send, or its default if there is no metadata. */
export function settingOf(metadata: Partial<Kv2Metadata> | undefined, name: Setting): unknown {
  const defaults = {
    max_versions: 0,
    cas_required: false,
    metadata_cas_required: false,
    delete_version_after: '0s',
    custom_metadata: {},
  };
  return metadata?.[name] ?? defaults[name];
}

/**
 * Returns the settings of a secret or an engine that differ. Settings that the target's product lacks are
 * ignored.
 */
export function differingSettings(
  expected: Partial<Kv2Metadata> | undefined,
  actual: Partial<Kv2Metadata> | undefined,
): Setting[] {
  if (expected === undefined) return [];
  return settings.filter(
    name =>
      (actual === undefined || name in actual) && !isSame(settingOf(expected, name), settingOf(actual, name)),
  );
}
