/**
 * Reads the OpenAPI documents of the four real servers, and writes `operations.json`.
 *
 *   npx tsx test/fidelity/derive-operations.ts
 */
import { writeFileSync } from 'node:fs';
import type { FakeFlavor } from '../../src/testing/wire/flavor.ts';
import type { Verb } from './operations.ts';
import { allFlavors } from './scenario.ts';
import { realServer } from './targets.ts';

const mounts = {
  'sys/mounts/kv1': { type: 'kv', options: { version: '1' } },
  'sys/mounts/transit': { type: 'transit' },
  'sys/auth/approle': { type: 'approle' },
  'sys/auth/userpass': { type: 'userpass' },
  'sys/auth/jwt': { type: 'jwt' },
};

interface Described {
  readonly parameters?: readonly { readonly name: string; readonly required?: boolean }[];
}
type Paths = Readonly<Record<string, Readonly<Record<string, Described>>>>;

const found = new Map<string, FakeFlavor[]>();
for (const flavor of allFlavors) {
  const running = await realServer.start(flavor, 'dev');
  try {
    const send = async (method: string, path: string, body?: unknown): Promise<string> => {
      const headers = { 'X-Vault-Token': running.rootToken };
      const text = body === undefined ? undefined : JSON.stringify(body);
      const response = await running.send(1, { method, path, headers, body: text });
      if (response.status >= 300) throw new Error(`${flavor} ${method} ${path}: ${response.status}`);
      return response.text;
    };
    for (const [path, body] of Object.entries(mounts)) await send('POST', path, body);
    const { paths } = JSON.parse(await send('GET', 'sys/internal/specs/openapi')) as { paths: Paths };
    for (const name of namesOf(paths)) found.set(name, [...(found.get(name) ?? []), flavor]);
  } finally {
    await running.stop();
  }
}
const operations = Object.fromEntries([...found].sort(([a], [b]) => (a < b ? -1 : 1)));
const lines = Object.entries(operations).map(
  ([name, of]) => `    ${JSON.stringify(name)}: ${JSON.stringify(of)}`,
);
writeFileSync(
  new URL('./operations.json', import.meta.url),
  `{\n  "source": "GET sys/internal/specs/openapi of the four servers, without the plugins of engines out of scope",\n  "operations": {\n${lines.join(',\n')}\n  }\n}\n`,
);
console.log(`${found.size} operations`);

function namesOf(paths: Paths): Set<string> {
  const names = new Set<string>();
  for (const [given, methods] of Object.entries(paths)) {
    if (given.includes('^')) continue;
    const path = given
      .slice(1)
      .replace(/\/$/, '')
      .replace(/^secret\//, 'kv2/');
    for (const [method, described] of Object.entries(methods)) {
      for (const verb of verbsOf(method, described)) names.add(`${verb} ${path}`);
    }
  }
  return names;
}

function verbsOf(method: string, { parameters = [] }: Described): Verb[] {
  if (method === 'post') return ['write'];
  if (method === 'patch' || method === 'delete') return [method];
  if (method !== 'get') return [];
  const also = (name: 'list' | 'scan'): Verb[] => (parameters.some(each => each.name === name) ? [name] : []);
  const only = parameters.some(({ name, required }) => (name === 'list' || name === 'scan') && required);
  return [...(only ? [] : (['read'] as const)), ...also('list'), ...also('scan')];
}
