import { InvalidInputError } from '../../core/errors.ts';
import {
  anObject,
  arrayOf,
  aString,
  checkArgument,
  checkMembers,
  objectOf,
} from '../controls/check-argument.ts';
import type { Harness } from '../dispatch/harness.ts';
import { type SeedWriter, withSeedWriter } from './seed-writer.ts';

/** The objects that `seed` creates. Field names are those of Vault's API. */
export interface SeedState {
  /** Secrets engines by path: a type, or the body of `POST sys/mounts/…`. */
  readonly mounts?: Readonly<Record<string, string | Readonly<Record<string, unknown>>>>;
  /** Auth methods by path: a type, or the body of `POST sys/auth/…`. */
  readonly auth?: Readonly<Record<string, string | Readonly<Record<string, unknown>>>>;
  /** ACL policies by name, in HCL or JSON. */
  readonly policies?: Readonly<Record<string, string>>;
  /** Secrets by full path, such as `secret/app`. The engine must be mounted, and can be KV v1 or v2. */
  readonly kv?: Readonly<Record<string, Readonly<Record<string, unknown>>>>;
  /** AppRole roles by name. `auth/approle/` is enabled if necessary. */
  readonly approle?: Readonly<Record<string, SeedRole>>;
  /** Tokens by token value, each with the body of `POST auth/token/create`. */
  readonly tokens?: Readonly<Record<string, Readonly<Record<string, unknown>>>>;
}

/** A {@link SeedState} with plain API writes. `seed` applies it asynchronously. */
export interface SeedFixture extends SeedState {
  /** `POST` requests, such as `{ path: 'transit/keys/orders' }`. They run in order, after the other sections. */
  readonly writes: readonly {
    /** The API path, as `vault write` takes it. */
    readonly path: string;
    /** The request body. Default: empty. */
    readonly data?: Readonly<Record<string, unknown>> | undefined;
  }[];
}

/** The fields of an AppRole role, optionally with a fixed role ID and secret ID. */
export interface SeedRole extends Readonly<Record<string, unknown>> {
  readonly role_id?: string;
  /** A secret ID to register with the role. */
  readonly secret_id?: string;
}

/**
 * Creates the state through the fake's own endpoints. Writes can reach engines whose code is not loaded yet, so they
 * make it asynchronous. They always do, or a test could depend on what earlier tests have loaded.
 */
export function seedState(harness: Harness, state: Partial<SeedFixture>): Promise<void> | void {
  harness.life.check('seed');
  return state?.writes === undefined ? apply(harness, state) : loadAndApply(harness, state);
}

async function loadAndApply(harness: Harness, state: Partial<SeedFixture>): Promise<void> {
  const { life } = harness;
  life.seeding = harness.loadAll().then(() => {
    life.seeding = undefined;
    life.check('seed');
    apply(harness, state);
  });
  // Waiting requests handle a rejection of `seeding`. The caller's own promise stays unhandled if it is not awaited.
  await life.seeding;
}

function apply(harness: Harness, state: Partial<SeedFixture>): void {
  checkShape(state);
  withSeedWriter(harness, writer => {
    for (const [path, spec] of Object.entries(state.mounts ?? {})) seedMount(writer, path, bodyOf(spec));
    for (const [path, spec] of Object.entries(state.auth ?? {}))
      writer.write(`sys/auth/${path}`, bodyOf(spec));
    for (const [name, policy] of Object.entries(state.policies ?? {}))
      writer.write(`sys/policies/acl/${name}`, { policy });
    for (const [path, data] of Object.entries(state.kv ?? {})) seedSecret(writer, path, data);
    for (const [name, role] of Object.entries(state.approle ?? {})) seedRole(writer, name, role);
    for (const [index, [id, body]] of Object.entries(state.tokens ?? {}).entries())
      writer.write(
        'auth/token/create',
        { ...body, id },
        { where: `seed.tokens (entry ${index + 1})`, secrets: id },
      );
    for (const [index, { path, data = {} }] of (state.writes ?? []).entries())
      writer.write(path, data, { where: `seed.writes[${index}] (${path})`, secrets: data });
  });
}

function checkShape(state: Partial<SeedFixture>): void {
  checkMembers<Partial<SeedFixture> & { readonly $schema?: string }>('seed', state, {
    mounts: anObject,
    auth: anObject,
    policies: anObject,
    kv: anObject,
    approle: anObject,
    tokens: anObject,
    writes: arrayOf(objectOf({ path: aString, data: anObject })),
    $schema: aString,
  });
  for (const [index, { path }] of (state.writes ?? []).entries())
    checkArgument(`seed.writes[${index}].path`, path, aString);
}

function bodyOf(spec: string | Readonly<Record<string, unknown>>): Readonly<Record<string, unknown>> {
  return typeof spec === 'string' ? { type: spec } : spec;
}

function seedMount(writer: SeedWriter, path: string, body: Readonly<Record<string, unknown>>): void {
  // Only a dev server starts with this mount, so a fixture that describes a whole server declares it.
  const isDevMount = path === 'secret' || path === 'secret/';
  if (isDevMount) writer.unmountEmptyKv('secret/');
  writer.write(`sys/mounts/${isDevMount ? 'secret' : path}`, body);
}

function seedSecret(writer: SeedWriter, path: string, data: Readonly<Record<string, unknown>>): void {
  const where = `seed.kv["${path}"]`;
  checkArgument(where, data, anObject);
  const { mount, prefix, below } = writer.locate(path);
  if (mount?.type !== 'kv') throw new InvalidInputError(where, 'no KV engine is mounted there');
  const isVersioned = mount.options?.['version'] === '2';
  // "data/" is part of the URL, but not of the secret's path.
  if (isVersioned && below.startsWith('data/'))
    throw new InvalidInputError(where, `leave out "data/"; use "${prefix}${below.slice(5)}"`);
  if (isVersioned) writer.write(`${prefix}data/${below}`, { data }, { secrets: data });
  else writer.write(path, data, { secrets: data });
}

function seedRole(writer: SeedWriter, name: string, role: SeedRole): void {
  checkArgument(`seed.approle["${name}"]`, role, anObject);
  if (writer.locate('auth/approle/').mount === undefined)
    writer.write('sys/auth/approle', { type: 'approle' });
  const { secret_id, ...fields } = role;
  writer.write(`auth/approle/role/${name}`, fields);
  if (secret_id !== undefined)
    writer.write(`auth/approle/role/${name}/custom-secret-id`, { secret_id }, { secrets: secret_id });
}
