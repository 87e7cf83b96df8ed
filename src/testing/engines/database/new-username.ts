import type { Core } from '../../endpoint/core.ts';
import { UnsupportedByFake } from '../../wire/unsupported.ts';
import type { Connection } from './records.ts';

/** The username template of the PostgreSQL plugin. The fake uses it for every plugin. */
const defaultTemplate =
  'v-{{.DisplayName | truncate 8}}-{{.RoleName | truncate 8}}-{{random 20}}-{{unix_time}}';

type Functions = Readonly<Record<string, (...args: string[]) => string>>;

/** Fills in the `username_template` of a connection. Of Go's templates, this knows pipelines but no control flow. */
export function newUsername(core: Core, connection: Connection, displayName: string, role: string): string {
  const functions: Functions = {
    '.DisplayName': () => displayName,
    '.RoleName': () => role,
    lowercase: (text = '') => text.toLowerCase(),
    uppercase: (text = '') => text.toUpperCase(),
    replace: (from = '', to = '', text = '') => text.split(from).join(to),
    truncate: (length, text = '') => text.slice(0, Number(length)),
    printf: (format = '', ...args) =>
      format.replace(/%./g, verb => (/[sdv]/.test(verb) ? args.shift() : undefined) ?? unknown(verb)),
    random: length => core.random.base62(Number(length)),
    uuid: () => core.random.uuid(),
    unix_time: () => String(Math.floor(core.now() / 1000)),
    unix_time_millis: () => String(Math.floor(core.now())),
  };
  const template = String(connection.connection_details['username_template'] || defaultTemplate);
  return template.replace(/\{\{(.*?)\}\}/gs, (_all, action: string) =>
    pipeline(action.match(/"[^"\\]*"|[()|]|[^\s()|]+/g) ?? [], functions),
  );
}

/** Takes words up to the closing parenthesis or the end. Each command gets the previous result as its last argument. */
function pipeline(words: string[], functions: Functions): string {
  const operand = (): Functions[string] => {
    const word = words.shift() ?? '';
    const value =
      word === '(' ? pipeline(words, functions) : /^("[^\\]*"|\d+)$/.exec(word)?.[0].replaceAll('"', '');
    if (value !== undefined) return () => value;
    return (Object.hasOwn(functions, word) && functions[word]) || unknown(word);
  };
  let piped: string[] = [];
  do {
    const command = operand();
    const args: string[] = [];
    while (words.length > 0 && words[0] !== '|' && words[0] !== ')') args.push(operand()());
    piped = [command(...args, ...piped)];
  } while (words.shift() === '|');
  return piped.join('');
}

function unknown(word: string): never {
  throw new UnsupportedByFake(`${JSON.stringify(word)} in a username_template`);
}
