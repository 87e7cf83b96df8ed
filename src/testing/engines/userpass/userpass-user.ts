import { createHash } from 'node:crypto';
import type { Call } from '../../endpoint/engine.ts';
import type { FieldValue } from '../../endpoint/fields.ts';
import type { Storage } from '../../storage/storage.ts';
import type { Facts } from '../../wire/flavor.ts';
import type { JsonObject } from '../../wire/json.ts';
import { errorResponse, multiErrorResponse } from '../../wire/server-error.ts';
import { UnsupportedByFake } from '../../wire/unsupported.ts';
import {
  addressesOf,
  mergeTokenSettings,
  newTokenSettings,
  type TokenSettings,
  tokenFields,
  tokenSettingsView,
} from '../token-fields.ts';

/** A user as it is stored. The last four members are set if they were written under their old names. */
export type User = TokenSettings & {
  readonly passwordHash: string;
  readonly policies: readonly string[];
  readonly ttl: number;
  readonly max_ttl: number;
  readonly bound_cidrs: readonly string[];
};

export const passwordFields = { password: 'string', password_hash: 'string' } as const;
export const policiesFields = { policies: 'comma-strings', token_policies: 'comma-strings' } as const;
const ownFields = {
  policies: 'comma-strings',
  ttl: 'duration',
  max_ttl: 'duration',
  bound_cidrs: 'comma-strings',
} as const;

export const userFields: typeof tokenFields & typeof passwordFields & typeof ownFields = {
  ...tokenFields,
  ...passwordFields,
  ...ownFields,
};

type UserInput = { readonly [K in keyof typeof userFields]?: FieldValue<(typeof userFields)[K]> };

const newUser: User = {
  ...newTokenSettings,
  passwordHash: '',
  policies: [],
  ttl: 0,
  max_ttl: 0,
  bound_cidrs: [],
};

/** The fake needs no slow hash. It only must not store the password itself. */
function hashPassword(password: string): string {
  return createHash('sha256').update(`fake userpass ${password}`).digest('hex');
}

export function readUser(storage: Storage, name: string): User | undefined {
  return storage.get<User>(`user/${name.toLowerCase()}`);
}

export function isPassword(user: User, password: string): boolean {
  return user.passwordHash === hashPassword(password);
}

export function knownUser(storage: Storage, name: string): User {
  const user = readUser(storage, name);
  if (user === undefined) throw multiErrorResponse('username does not exist');
  return user;
}

export function putUser(storage: Storage, name: string, user: User): void {
  storage.put(`user/${name.toLowerCase()}`, user);
}

/** The hash of the password that was sent. */
export function newPassword({ input, core }: Call<UserInput>): string {
  const { openbao } = core.facts;
  const { password = '', password_hash: hash = '' } = input;
  if (password === '' && hash === '') {
    throw errorResponse(
      openbao
        ? 'must provide either password or password_hash'
        : '"password" or "password_hash" must be supplied',
    );
  }
  if (password !== '' && hash !== '') {
    throw errorResponse(
      openbao
        ? 'only one of password or password_hash may be provided'
        : '"password" and "password_hash" cannot be supplied together',
    );
  }
  if (Buffer.byteLength(password) > 72) throw multiErrorResponse('bcrypt: password length exceeds 72 bytes');
  if (hash === '') return hashPassword(password);
  if (/^\$2[aby]?\$\d\d\$[./A-Za-z0-9]{53}$/.test(hash)) {
    throw new UnsupportedByFake('a userpass password_hash');
  }
  throw openbao
    ? errorResponse('password_hash is not a valid bcrypt hash')
    : multiErrorResponse('password hash has incorrect length');
}

export function writeUser(call: Call<UserInput>, name: string): void {
  const { storage, input, core } = call;
  const before = readUser(storage, name);
  const changesPassword = before === undefined || Boolean(input.password) || Boolean(input.password_hash);
  const passwordHash = changesPassword ? newPassword(call) : before.passwordHash;
  const settings = mergeTokenSettings(before ?? newUser, input, core.facts.openbao);
  putUser(storage, name, {
    ...(before ?? newUser),
    ...settings,
    ...oldNames(input),
    passwordHash,
  });
}

/** Old names set the new ones, unless those are sent too. */
export function oldNames(input: UserInput): Partial<User> {
  const changed: { -readonly [K in keyof User]?: User[K] } = {};
  if (input.token_policies !== undefined) {
    changed.policies = input.policies ? input.token_policies : [];
  } else if (input.policies !== undefined) {
    changed.policies = input.policies;
    changed.token_policies = input.policies;
  }
  if (input.token_ttl !== undefined) changed.ttl = input.ttl === undefined ? 0 : input.token_ttl;
  else if (input.ttl !== undefined) {
    changed.ttl = input.ttl;
    changed.token_ttl = input.ttl;
  }
  if (input.token_max_ttl !== undefined)
    changed.max_ttl = input.max_ttl === undefined ? 0 : input.token_max_ttl;
  else if (input.max_ttl !== undefined) {
    changed.max_ttl = input.max_ttl;
    changed.token_max_ttl = input.max_ttl;
  }
  if (input.token_bound_cidrs !== undefined) changed.bound_cidrs = [];
  else if (input.bound_cidrs !== undefined) {
    changed.bound_cidrs = addressesOf(input.bound_cidrs);
    changed.token_bound_cidrs = changed.bound_cidrs;
  }
  return changed;
}

/** A user as it is read, without the password. */
export function userView(user: User, facts: Facts): JsonObject {
  return {
    ...tokenSettingsView(user, facts),
    ...(user.policies.length > 0 && { policies: user.token_policies }),
    ...(user.ttl > 0 && { ttl: user.ttl }),
    ...(user.max_ttl > 0 && { max_ttl: user.max_ttl }),
    ...(user.bound_cidrs.length > 0 && { bound_cidrs: user.bound_cidrs }),
  };
}
