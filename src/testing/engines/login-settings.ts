import type { Call } from '../endpoint/engine.ts';
import type { Fields, FieldType } from '../endpoint/fields.ts';
import { type Facts, type FakeFlavor, vaultFlavors } from '../wire/flavor.ts';
import type { Json, JsonObject } from '../wire/json.ts';
import { mergeOldNames } from './old-token-fields.ts';
import {
  mergeTokenSettings,
  newTokenSettings,
  type TokenSettings,
  tokenFields,
  tokenFieldsOnly,
  tokenSettingsView,
} from './token-fields.ts';

/** For each field: its type, its default, and whether only Vault has it. A field without a default is never read back. */
export type SettingsTable = Readonly<Record<string, readonly [FieldType, Json?, ('vault' | 'vault-2')?]>>;

const flavorsOf: Readonly<Record<'vault' | 'vault-2', readonly FakeFlavor[]>> = {
  vault: vaultFlavors,
  'vault-2': ['vault-2.0'],
};

/** A configuration or role: token settings, and the fields of its table that were written. */
export type LoginSettings = TokenSettings & { readonly old: JsonObject; readonly own: JsonObject };

/** The fields of the endpoint that writes such settings. */
export function fieldsOf(table: SettingsTable): {
  readonly fields: Fields;
  readonly fieldsOnly: Readonly<Record<string, readonly FakeFlavor[]>>;
} {
  const rows = Object.entries(table);
  return {
    fields: { ...tokenFields, ...Object.fromEntries(rows.map(([name, [type]]) => [name, type])) },
    fieldsOnly: {
      ...tokenFieldsOnly,
      ...Object.fromEntries(rows.flatMap(([name, [, , only]]) => (only ? [[name, flavorsOf[only]]] : []))),
    },
  };
}

/** Applies a write to the settings at a key of the storage, without storing them. */
export function mergeSettings({ storage, input, core }: Call, key: string): LoginSettings {
  const before = storage.get<LoginSettings>(key);
  return {
    ...mergeTokenSettings(before ?? newTokenSettings, input, core.facts.openbao),
    ...mergeOldNames(before?.old ?? {}, input),
    own: { ...before?.own, ...input },
  };
}

export function settingsView(table: SettingsTable, settings: LoginSettings, facts: Facts): JsonObject {
  return {
    ...ownView(table, settings.own, facts),
    ...tokenSettingsView(settings, facts),
    ...settings.old,
  };
}

/** The fields of the table that have a default, as they are read back. */
export function ownView(table: SettingsTable, own: JsonObject, facts: Facts): JsonObject {
  const shown = Object.entries(table).filter(
    ([, [, preset, only]]) =>
      preset !== undefined && (only === undefined || flavorsOf[only].includes(facts.flavor)),
  );
  return Object.fromEntries(shown.map(([name, [, preset]]) => [name, own[name] ?? preset]));
}
