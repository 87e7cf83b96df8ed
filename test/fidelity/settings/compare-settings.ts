import { readdirSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import { seededRandom } from '../../../src/testing/controls/seeded-random.ts';
import { createFakeVault } from '../../../src/testing/index.ts';
import { type FakeFlavor, flavors } from '../../../src/testing/wire/flavor.ts';
import { type FlavorId, initAndUnseal, startCluster } from '../../servers/index.ts';
import { startClouds } from '../../support/logins/cloud-stand-ins.ts';
import { startHttpStandIn } from '../../support/logins/http-stand-in.ts';
import { rawFetch } from '../raw-request.ts';
import { type Area, type Body, type Difference, each, type SettingsCase } from './settings-case.ts';
import { type FieldSchema, isEmpty, valuesFor } from './values.ts';

const folder = new URL('./cases/', import.meta.url);
const seed = process.env['VAULT_LIFECYCLE_SEED'] ?? 'settings';
const pairsPerCase = 60;

/** The names of the files in `cases/`. */
export const areaNames: readonly string[] = readdirSync(folder).map(name => name.replace(/\.ts$/, ''));

export async function loadArea(name: string): Promise<Area> {
  return await import(new URL(`${name}.ts`, folder).href);
}

export interface Comparison {
  requests: number;
  readonly differences: Difference[];
}

/** Returns the differences that would silently give a test on the fake a wrong result. */
export function untolerated({ tolerated = [] }: Area, differences: readonly Difference[]): Difference[] {
  return differences.filter(
    one => one.kind !== 'words' && one.kind !== 'unsupported' && !tolerated.some(rule => rule.matches(one)),
  );
}

export function describeDifference({ kind, path, change, fake, real }: Difference): string {
  const line = `${kind} ${path} ${JSON.stringify(change)} | fake: ${fake} | real: ${real}`;
  return line.replace(/(.)\1{20,}/g, '$1$1$1…').replace(/[\w+/\\]{100,}/g, '…');
}

interface Outcome {
  readonly accepted: boolean;
  readonly text: string;
  readonly body?: { readonly data?: Body; readonly openapi?: OpenApi };
}

interface OpenApi {
  readonly components: { readonly schemas: Record<string, { properties?: Record<string, FieldSchema> }> };
}

type Send = (request: string, body?: Body) => Promise<{ readonly fake: Outcome; readonly real: Outcome }>;

const unsupported: Outcome = { accepted: false, text: 'UNSUPPORTED_BY_FAKE' };

/** Sends the cases to a new real server, and to a fake of its flavor. */
export async function compareSettings(id: FlavorId, cases: readonly SettingsCase[]): Promise<Comparison> {
  const flavor = flavors.find(one => id.startsWith(one)) as FakeFlavor;
  // The server's HTTP requests go to a proxy on loopback that forwards nothing to other hosts.
  await using clouds = await startClouds();
  await using mock = await startHttpStandIn(({ url: { pathname, origin } }) =>
    pathname === '/.well-known/openid-configuration' ? [200, { issuer: origin }] : [404, {}],
  );
  await using cluster = await startCluster({ flavor: id, storage: 'inmem', env: clouds.env });
  const { rootToken } = await initAndUnseal(cluster);
  await using fake = createFakeVault({ flavor, rootToken: 'root', seed });

  const result: Comparison = { requests: 0, differences: [] };
  const fill = (text: string): string =>
    text.replaceAll('{n}', String(result.requests)).replaceAll('{mock}', new URL(mock.address).host);
  const send: Send = async (request, body) => {
    const filled = [fill(request), body && fill(JSON.stringify(body))] as const;
    const [ofFake, real] = await Promise.all([
      outcomeOf(fake.fetch, fake.url, 'root', ...filled),
      outcomeOf(fetch, cluster.first.address, rootToken, ...filled),
    ]);
    return { fake: ofFake, real };
  };
  for (const one of cases) if (one.only?.includes(flavor) !== false) await compareCase(one, send, result);
  return result;
}

async function outcomeOf(
  through: typeof fetch,
  address: string,
  token: string,
  request: string,
  sent: string | undefined,
): Promise<Outcome> {
  const [method = '', path = ''] = request.split(' ');
  try {
    const headers = { 'X-Vault-Token': token };
    const { status, text } = await rawFetch(through, address, { method, path, headers, body: sent });
    const body = text.startsWith('{') ? JSON.parse(text) : undefined;
    const accepted = status < 300;
    return { accepted, body, text: accepted ? 'accepted' : `${status} ${JSON.stringify(body?.errors)}` };
  } catch (error) {
    if ((error as { code?: unknown }).code === 'UNSUPPORTED_BY_FAKE') return unsupported;
    // A server closes the connection when its handler panics.
    if (/^(UND_ERR_SOCKET|ECONNRESET)$/.test((error as { cause?: { code?: string } }).cause?.code ?? ''))
      return { accepted: false, text: 'closed the connection' };
    throw error;
  }
}

async function compareCase(one: SettingsCase, send: Send, result: Comparison): Promise<void> {
  const { path, valid, update } = one;
  const name = [path, one.variant, update && 'update'].filter(Boolean).join(' ');
  const prepare = async (request: string, body?: Body): Promise<void> => {
    const { fake, real } = await send(request, body);
    if (!fake.accepted || !real.accepted)
      throw new Error(`${name}: ${request} must succeed; fake: ${fake.text}; real: ${real.text}`);
  };
  const setUp = async (): Promise<void> => {
    for (const step of one.setup) await prepare(...step);
  };
  const attempt = async (change: Body): Promise<boolean> => {
    result.requests++;
    if (update) await prepare(`POST ${path}`, valid);
    const { fake, real } = await send(`POST ${path}`, update ? change : { ...valid, ...change });
    const kind = kindOf(fake, real);
    if (kind) result.differences.push({ kind, path: name, change, fake: fake.text, real: real.text });
    const [[field = '', value] = [], another] = Object.entries(change);
    if (fake.accepted && real.accepted && !another && isEmpty(value)) {
      const read = await send(`GET ${path}`);
      const [ofFake, ofReal] = [read.fake.body?.data?.[field], read.real.body?.data?.[field]];
      if (read.fake.accepted && !isSameSetting(ofFake, ofReal)) {
        const shown = { fake: String(JSON.stringify(ofFake)), real: String(JSON.stringify(ofReal)) };
        result.differences.push({ kind: 'empty', path: name, change, ...shown });
      }
    }
    if ((fake.accepted || real.accepted) && !path.includes('{n}')) await setUp();
    return real.accepted;
  };

  await setUp();
  await prepare(`POST ${path}`, valid);
  const fields = await fieldsOf(one, send);
  await setUp();
  const changes: Body[] = [
    ...fields.flatMap(([field, schema]) =>
      each(field, ...valuesFor(schema).filter(one.values ?? (() => true))),
    ),
    ...(one.changes ?? []),
  ];
  const accepted: Body[] = [];
  for (const change of changes) if (await attempt(change)) accepted.push(change);
  for (const [field] of fields) if (field in valid && !update) await attempt({ [field]: undefined });
  // Two changes that are valid alone may conflict.
  const random = seededRandom(`${seed} ${name}`);
  const pick = (): Body | undefined => accepted[random.int(accepted.length)];
  for (let left = Math.min(pairsPerCase, accepted.length); left > 0; left--)
    await attempt({ ...pick(), ...pick() });
}

/** The server's own schema names the fields, so that none is forgotten. */
async function fieldsOf(one: SettingsCase, send: Send): Promise<[string, FieldSchema][]> {
  const { real } = await send(`GET ${one.path}?help=1`);
  const fields = Object.entries(real.body?.openapi?.components.schemas ?? {})
    .filter(([name]) => name.endsWith('Request'))
    .flatMap(([, schema]) => Object.entries(schema.properties ?? {}));
  if (fields.length === 0 && !one.changes) throw new Error(`${one.path}: the server names no fields`);
  return [...new Map(fields)].filter(([name]) => !one.fixed?.[name] && one.fields?.test(name) !== false);
}

function kindOf(fake: Outcome, real: Outcome): Difference['kind'] | undefined {
  if (fake === unsupported) return real.accepted ? 'unsupported' : undefined;
  if (fake.accepted !== real.accepted) return fake.accepted ? 'accepts' : 'rejects';
  return fake.text === real.text ? undefined : 'words';
}

/** All ways to say "not set" count as one. */
function isSameSetting(a: unknown, b: unknown): boolean {
  return isDeepStrictEqual(a, b) || [a, b].every(value => !value || isEmpty(value));
}
