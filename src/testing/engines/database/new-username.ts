import type { Core } from '../../endpoint/core.ts';
import { executeTemplate, type TemplateFunctions } from '../../wire/execute-template.ts';
import type { Connection } from './records.ts';

/** The username template of the PostgreSQL plugin. The fake uses it for every plugin. */
const defaultTemplate =
  'v-{{.DisplayName | truncate 8}}-{{.RoleName | truncate 8}}-{{random 20}}-{{unix_time}}';

/** Fills in the `username_template` of a connection. */
export function newUsername(core: Core, connection: Connection, displayName: string, role: string): string {
  const functions: TemplateFunctions = {
    '.DisplayName': () => displayName,
    '.RoleName': () => role,
    random: length => core.random.base62(Number(length)),
    uuid: () => core.random.uuid(),
    unix_time: () => String(Math.floor(core.now() / 1000)),
    unix_time_millis: () => String(Math.floor(core.now())),
  };
  const template = String(connection.connection_details['username_template'] || defaultTemplate);
  return executeTemplate(template, functions, 'username_template');
}
