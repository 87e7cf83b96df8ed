import { InvalidInputError } from '../errors.ts';
import { warnOnce } from '../warn-once.ts';
import { meaningOf } from './flags.ts';
import { formOf, isIndexOfMap, isPlain } from './form.ts';
import { checkIdentity } from './identity.ts';
import { isPlainName, nearestName, normalize, respell } from './names.ts';
import { type AnyTable, type OptionTable, otherKeys, type Rule, wrongForm } from './table.ts';

type Fields = Readonly<Record<string, unknown>>;

/** One object that is being read. */
interface Reading {
  readonly where: string;
  /** What precedes its keys in messages, such as `retry.`. */
  readonly path: string;
  readonly table: AnyTable;
  readonly client: object | undefined;
}

/** People pass one object with these to many calls, so no call complains of them. */
const shared: ReadonlySet<string> = new Set(['signal', 'timeoutMs', 'onEvent', 'onProgress']);

const none: Fields = Object.freeze({});

/**
 * Reads the options or the plan of a public function, at its entry. Scripts run without a type check, so a harmful
 * mistake is rejected, and any other key that has no effect causes one process warning.
 *
 * The result is a plain object that is safe to spread, even if the caller's is a class instance. It may be the caller's
 * own, so never change it.
 *
 * @param where - The name of the function, for warnings.
 * @param client - The client or session of the call. A `token` or `namespace` among the options is compared with its own.
 */
export function readOptions<Options extends object>(
  where: string,
  given: Options | undefined,
  table: NoInfer<OptionTable<Options>>,
  client?: object,
): Options {
  if (given === undefined || given === null) return none as Options;
  if (isReady(given, table)) return given;
  const reading: Reading = { where, path: '', table, client };
  if (hasForm(given, table)) return read(reading, given) as Options;
  // A table rejects its wrong forms even in a `map`. A falsy value is what `condition && options` leaves.
  const advice = adviceOnForm(reading, given);
  if (!isIndexOfMap(where, given) && given) warnOfForm(reading, given, advice);
  return none as Options;
}

/** Every request comes through here, and most options need neither a check nor a copy. */
function isReady(given: unknown, table: AnyTable): boolean {
  if (!isPlain(given)) return false;
  for (const key in given) {
    const rule = table[key];
    if (rule === 'value' || rule === 'undeclared' || rule === 'protective value') continue;
    const value = given[key];
    const isBoolean =
      typeof value === 'boolean' && typeof rule === 'string' && /flag|guard|boolean/.test(rule);
    if (!isBoolean && rule !== 'protective undeclared' && (value !== undefined || isStrict(table)))
      return false;
  }
  return true;
}

/** A function or a stream can hold options too, as a class does in its static members. */
function hasForm(given: unknown, table: AnyTable): boolean {
  if (formOf(given) === undefined) return true;
  const isOption = (name: string): boolean =>
    table[name] !== 'undeclared' && !(name in Function.prototype) && name in (given as object);
  return Object(given) === given && !Array.isArray(given) && Object.keys(table).some(isOption);
}

function read(reading: Reading, given: object): Fields {
  const { table } = reading;
  const fields = given as Fields;
  const options: Record<PropertyKey, unknown> = {};
  for (const symbol of Object.getOwnPropertySymbols(given)) options[symbol] = Reflect.get(given, symbol);
  for (const name in table) {
    const rule = table[name] as Rule;
    // An undeclared option works through a spread, which leaves out getters, such as the `headers` of a Request.
    if (rule === 'unused' || (rule === 'undeclared' && !Object.hasOwn(given, name))) continue;
    const value = fields[name];
    const result = value === undefined ? value : readValue(reading, name, rule, value, given);
    if (result !== undefined) options[name] = result;
  }
  for (const key in fields) {
    if (Object.hasOwn(table, key)) continue;
    if (table[otherKeys] === undefined && (key === 'token' || key === 'namespace')) continue;
    checkOtherKey(reading, key, fields, options);
    if (table[otherKeys] === 'pass' || shared.has(key)) options[key] = fields[key];
  }
  if (table[otherKeys] !== undefined) return options;
  for (const name of ['token', 'namespace'] as const) {
    if (Object.hasOwn(options, name) || table[name] === 'unused' || !isSet(fields[name])) continue;
    const advice = reading.path === '' ? checkIdentity(name, fields[name], reading.client) : 'leave it out';
    if (advice !== undefined && (isPlain(given) || name === 'namespace'))
      warnOfKey(reading, name, reading.client === undefined ? 'leave it out' : advice);
  }
  return options;
}

/** Returns what a function gets for an option of its table. */
function readValue(reading: Reading, name: string, rule: Rule, value: unknown, owner: object): unknown {
  const path = `${reading.path}${name}`;
  if (typeof rule === 'object') {
    if ('nested' in rule) return readNested({ ...reading, path: `${path}.`, table: rule.nested }, value);
    if (!isSet(value)) return undefined;
    if ('rejected' in rule) reject(reading, name, rule);
    else warnOfKey(reading, name, rule.ignored);
    return undefined;
  }
  if (value === null || rule.endsWith('undeclared') || rule.endsWith('value')) return value;
  if (rule.endsWith('callback')) {
    if (typeof value === 'function') return bind(value, owner);
    const problem = `must be a function${formOf(value) === 'a promise' ? ', but is a promise; await it first' : ''}`;
    if (value && rule !== 'callback') throw new InvalidInputError(path, problem);
    if (value) report(reading, name, `"${path}" ${problem}`);
    return value;
  }
  if (typeof value === 'boolean') return value;
  if (rule.endsWith('boolean')) throw new InvalidInputError(path, 'must be true or false');
  // An empty variable leaves each flag as a missing one would, or turns it off.
  if (value === '') return value;
  // A template makes this text of a variable that is not set.
  if ((value === 'undefined' || value === 'null') && !rule.endsWith('safeguard')) return undefined;
  const meaning = meaningOf(value);
  const flag = rule === 'strict flag' ? false : rule.endsWith('safeguard') ? Boolean(value) : meaning;
  if (flag === undefined || flag !== meaning)
    report(
      reading,
      name,
      `"${path}" must be true or false${flag === undefined ? '' : `, and counts as ${flag}`}`,
    );
  return flag ?? value;
}

/**
 * Keeps the caller's own object unless a value must change, because the `tls` of `fromEnv` reloads its files only as
 * that object. What has another form stays too, for the function's own checks.
 */
function readNested(reading: Reading, value: unknown): unknown {
  const { table } = reading;
  if (value === null || isReady(value, table)) return value;
  if (!hasForm(value, table)) {
    if (value || table[wrongForm]) warnOfForm(reading, value, adviceOnForm(reading, value));
    return value;
  }
  const options = read(reading, value as object);
  const isSame = isPlain(value) && Object.keys(value).every(name => options[name] === value[name]);
  return isSame ? value : options;
}

/** A bound function lacks the properties of the original, and a key store is a function with methods. */
function bind(callback: CallableFunction, owner: object): unknown {
  const bound: object = Function.prototype.bind.call(callback, owner);
  const hasProperties =
    Object.keys(callback).length > 0 || Object.getPrototypeOf(callback) !== Function.prototype;
  return hasProperties ? Object.setPrototypeOf(bound, callback) : bound;
}

/** Rejects or reports a key that is not in the table. */
function checkOtherKey(reading: Reading, key: string, given: Fields, options: Fields): void {
  const { table, path, where } = reading;
  const value = given[key];
  const spelling = value === undefined || value === null ? undefined : respell(key, Object.keys(table));
  // A class's `_keyStore` is its own state. Its `_dryRun` is likely to have a getter, which no loop finds.
  const isPrivate =
    !isPlain(given) && key.startsWith('_') && !/^(?:planOnly|cas|versions?|wrapTtl)$/.test(spelling ?? '');
  const name = isPrivate ? undefined : spelling;
  const rule = name === undefined ? undefined : table[name];
  if (typeof rule === 'object' && 'rejected' in rule && isSet(value)) reject(reading, key, rule);
  if (typeof rule === 'string' && protects(rule, value) && !protects(rule, options[name as string]))
    throw new InvalidInputError(`${path}${key}`, `has no effect; the option is called "${name}"`);
  if (isStrict(table))
    throw new InvalidInputError(
      path.slice(0, -1) || where,
      `has ${isPlainName(key) || name !== undefined ? `no option "${key}"` : 'an unknown option (name not shown, it may be a secret)'}; there are ${namesOf(table).join(', ')}`,
    );
  if (
    table.token === undefined &&
    table[otherKeys] === undefined &&
    /^(?:client|vault)token$/.test(normalize(key))
  )
    checkIdentity('token', value, reading.client);
  // The other keys of a class instance are its own state.
  if (value === undefined || shared.has(key) || table[otherKeys] === 'pass' || !isPlain(given)) return;
  const names = namesOf(table);
  const nearest = nearestName(key, names);
  const others = names.length === 0 ? 'leave it out' : `the options are ${names.join(', ')}`;
  const own = typeof rule === 'object' && 'ignored' in rule ? rule.ignored : undefined;
  warnOfKey(reading, key, own ?? (nearest === undefined ? others : `did you mean "${path}${nearest}"?`));
}

/** Returns whether ignoring this value of an option could lose or expose something. */
function protects(rule: string, value: unknown): boolean {
  if (rule === 'protective flag') return value !== undefined && meaningOf(value) === false;
  return rule.startsWith('protective') && isSet(value);
}

function reject(
  { path }: Reading,
  key: string,
  { rejected, argument }: Extract<Rule, { rejected: string }>,
): never {
  throw new InvalidInputError(`${argument === undefined ? path : `${argument}.`}${key}`, rejected);
}

function adviceOnForm({ table, path, where }: Reading, given: unknown): string {
  const names = namesOf(table);
  if (isStrict(table))
    throw new InvalidInputError(path.slice(0, -1) || where, `takes an object with "${names[0]}"`);
  const example = formOf(given) === 'a signal' ? 'signal' : names.slice(0, 3).join(', ');
  const fallback = example === '' ? 'leave it out' : `pass an object, such as { ${example} }`;
  return table[wrongForm]?.(given) ?? (formOf(given) === 'a promise' ? 'await it first' : fallback);
}

function warnOfForm(reading: Reading, given: unknown, advice: string): void {
  const place = reading.path === '' ? 'in place of options' : `as "${reading.path.slice(0, -1)}"`;
  report(reading, '', `${formOf(given)} ${place} has no effect; ${advice}`);
}

function warnOfKey(reading: Reading, key: string, advice: string): void {
  if (isPlainName(key)) report(reading, key, `"${reading.path}${key}" has no effect; ${advice}`);
  else report(reading, '?', `an option has no effect (name not shown, it may be a secret); ${advice}`);
}

function report({ where, path }: Reading, key: string, problem: string): void {
  warnOnce(`${where} ${path}${key}`, `${where}: ${problem}`, 'INPUT', 'options');
}

/** The options that a caller may be told of. */
function namesOf(table: AnyTable): string[] {
  return Object.keys(table).filter(name => {
    const rule = table[name];
    return typeof rule === 'object' ? 'nested' in rule : !/undeclared|unused/.test(rule as string);
  });
}

function isStrict(table: AnyTable): boolean {
  return table[otherKeys] === 'reject';
}

function isSet(value: unknown): boolean {
  return value !== undefined && value !== null && value !== false;
}
