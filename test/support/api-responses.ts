import { partsOf } from '../../scripts/api/operation.ts';
import type { Received } from '../../scripts/api/recorder.ts';
import { api, type EngineName } from '../../src/api/index.ts';
import { VaultClient } from '../../src/index.ts';
import { readTable } from '../unit/api/read-table.ts';
import { deriveSchemas } from './schemas/derive.ts';
import type { Schema } from './schemas/schema.ts';
import { validate } from './schemas/validate.ts';

export type Schemas = ReadonlyMap<string, Schema>;

/** Derives the exact response schema of each operation. Under `NAME wrapped` is that of a call with `wrapTtl`. */
export function responseSchemas(): Schemas {
  const members = readTable().flatMap(({ name }) => {
    const { engine, verb, path } = partsOf(name);
    const operation = `Engines['${engine}']['${verb}']['${path}']['gives'], '${path}'`;
    return [
      `'${name}': ResponseWith<${operation}, undefined>;`,
      `'${name} wrapped': ResponseWith<${operation}, string>;`,
    ];
  });
  return deriveSchemas(`
    import type { ResponseWith } from './src/api/wrapped-response.ts';
    import type { Engines } from './src/api/index.ts';
    declare module './src/api/index.ts' { interface TypeOptions { exact: true } }
    export interface Subject { ${members.join('\n')} }`);
}

/** Passes each response of a workload through `api`, and returns where the results differ from their declared types. */
export async function mismatchesOf(
  schemas: Schemas,
  responses: readonly Received[],
): Promise<readonly string[]> {
  const found = new Set<string>();
  for (const response of responses) {
    if (isNotForApi(response)) continue;
    const name = response.wrapped ? `${response.name} wrapped` : response.name;
    const schema = schemas.get(name);
    if (schema === undefined) throw new Error(`${name} is not in the table of operations`);
    const problems = await replay(response, schema.kind === 'builtin').then(
      result => validate(schema, result),
      (error: Error) => [`throws ${error.message}`],
    );
    for (const problem of problems) found.add(`${name}: ${problem}`);
  }
  return [...found].sort();
}

/** `api` rejects `wrapTtl` for a scan. In OpenBao's direct mode, a browser calls the callback and gets a page. */
function isNotForApi({ name, text, wrapped }: Received): boolean {
  return wrapped
    ? partsOf(name).verb === 'scan'
    : name === 'auth/jwt read oidc/callback' && /^\s*</.test(text);
}

type AnyCall = (path: string, fields: object, options: object) => Promise<unknown>;

async function replay({ name, text, wrapped }: Received, isStream: boolean): Promise<unknown> {
  const { engine, verb, path } = partsOf(name);
  const headers = { 'content-type': /^[[{]/.test(text) ? 'application/json' : 'application/octet-stream' };
  const vault = new VaultClient({
    address: 'http://127.0.0.1:1',
    token: 'unused',
    fetch: async () => (text === '' ? new Response(null, { status: 204 }) : new Response(text, { headers })),
  });
  const calls = api(vault, engine as EngineName) as unknown as Record<typeof verb, AnyCall>;
  const parameters = Object.fromEntries([...path.matchAll(/\{\+?(\w+)\}/g)].map(([, each]) => [each, 'x']));
  // With a limit, a list does not request a second page.
  const result = await calls[verb](
    path,
    { ...parameters, limit: 1000 },
    { ...(wrapped && { wrapTtl: '5m' }), ...(isStream && { expect: 'stream' }) },
  );
  if (result instanceof ReadableStream) await result.cancel();
  return result;
}
