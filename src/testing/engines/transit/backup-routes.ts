import { endpoints } from '../../endpoint/endpoints.ts';
import type { Call, RouteTable } from '../../endpoint/engine.ts';
import type { LogicalResponse } from '../../endpoint/logical-response.ts';
import { checkName, isName } from '../../wire/check-name.ts';
import { decodeBase64 } from '../../wire/go-base64.ts';
import { GoSyntaxError, parseGoJson } from '../../wire/go-json-parse.ts';
import { writeGoJson } from '../../wire/go-json-write.ts';
import type { Json } from '../../wire/json.ts';
import { isObject } from '../../wire/parse-body.ts';
import { errorResponse, multiErrorResponse } from '../../wire/server-error.ts';
import { UnsupportedByFake } from '../../wire/unsupported.ts';
import { toBackup } from './backup-format.ts';
import { findKey } from './find-key.ts';
import { orErrorResponse } from './key-failure.ts';
import { fromBackup } from './restore-format.ts';
import { failIfSoftDeleted, putKey, storedKey } from './transit-key.ts';

function backup(call: Call<unknown, { readonly name: string }>): LogicalResponse {
  const { core, params, storage } = call;
  checkName(params.name);
  const key = findKey(call, params.name);
  if (key === undefined) throw multiErrorResponse(`key ${JSON.stringify(params.name)} not found`);
  orErrorResponse(() => failIfSoftDeleted(key, true));
  if (!key.exportable) throw multiErrorResponse('exporting is disallowed on the policy');
  if (!key.allowPlaintextBackup) throw multiErrorResponse('plaintext backup is disallowed on the policy');
  const backupInfo = { timeMs: core.now(), version: key.latest };
  const saved = { ...key, backupInfo, unlisted: false };
  putKey(storage, saved);
  const text = `${writeGoJson(toBackup(saved, core.facts))}\n`;
  return { data: { backup: new TextEncoder().encode(text).toBase64() } };
}

interface RestoreInput {
  readonly backup?: string;
  readonly force?: boolean;
}

function restore(call: Call<RestoreInput>, name: string): undefined {
  const { input, core, storage } = call;
  if (name !== '') checkName(name);
  if (!input.backup) throw errorResponse("'backup' must be supplied");
  const parsed = parseBackup(input.backup);
  if (!isObject(parsed)) throw new UnsupportedByFake('transit/restore of this backup');
  const key = fromBackup(parsed, core.facts);
  const target = name || key.name;
  if (core.facts.flavor === 'openbao-2.7' && !isName(target)) {
    const problem = target.includes('/')
      ? 'entry would not be accessible'
      : 'name does not match framework.GenericNameRegex';
    throw multiErrorResponse(`failed restored policy name validator: ${problem}`);
  }
  if (!input.force && storedKey(storage, target) !== undefined) {
    throw multiErrorResponse(`key ${JSON.stringify(target)} already exists`);
  }
  putKey(storage, {
    ...key,
    name: target,
    restoreInfo: { timeMs: core.now(), version: key.latest },
  });
}

function parseBackup(text: string): Json {
  const bytes = decodeBase64(text);
  if (!(bytes instanceof Uint8Array)) {
    throw multiErrorResponse(`illegal base64 data at input byte ${bytes.badByte}`);
  }
  const json = new TextDecoder().decode(bytes);
  try {
    // Numbers that are too long for JavaScript stay strings.
    return JSON.parse(json.replace(/(?<=[:,[])\d{16,}(?=[,\]}])/g, '"$&"')) as Json;
  } catch {
    throw multiErrorResponse(syntaxError(json));
  }
}

/** The server's error for invalid JSON. */
function syntaxError(json: string): string {
  try {
    parseGoJson(json, 'v1');
  } catch (error) {
    if (error instanceof GoSyntaxError) return error.text;
    throw error;
  }
  throw new UnsupportedByFake('transit/restore of this backup');
}

const restoreFields = { backup: 'string', force: 'bool', name: 'string' } as const;

export const backupRoutes: RouteTable = endpoints({
  'GET /{+transit}/backup/{name}': { fields: {}, run: backup },
  'POST /{+transit}/restore': { fields: restoreFields, run: call => restore(call, '') },
  'POST /{+transit}/restore/{name}': {
    fields: restoreFields,
    run: call => restore(call, call.params.name),
  },
});
