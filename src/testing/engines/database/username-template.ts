import type { Facts } from '../../wire/flavor.ts';
import { templateProblem } from '../../wire/template-problem.ts';
import { UnsupportedByFake } from '../../wire/unsupported.ts';

type GoType = 'string' | 'int' | 'other';

/** The functions that servers add to Go's templates, with the types of their parameters. Each returns a string. */
const signatures: ReadonlyMap<string, readonly GoType[]> = new Map(
  Object.entries<readonly GoType[]>({
    base64: ['string'],
    decode_base64: ['string'],
    decode_hex: ['string'],
    hex: ['string'],
    lowercase: ['string'],
    random: ['int'],
    replace: ['string', 'string', 'string'],
    sha256: ['string'],
    timestamp: ['string'],
    truncate: ['int', 'string'],
    truncate_sha256: ['int', 'string'],
    unix_time: [],
    unix_time_millis: [],
    uppercase: ['string'],
    uuid: [],
  }),
);

const shortestLengths: ReadonlyMap<string, number> = new Map([
  ['truncate', 1],
  ['truncate_sha256', 9],
]);

const notParsed = 'unable to initialize username template: unable to parse template: template: template:1';

/** Returns the server's error for the common mistakes in a `username_template`. This is no complete parser. */
export function usernameTemplateProblem(template: string, { openbao }: Facts): string | undefined {
  const isFunction = (word: string): boolean =>
    signatures.has(word) && (openbao || !/^decode_|hex$/.test(word));
  const problem = templateProblem(template, { isFunction, onAction: checkAction });
  return problem && `${notParsed}: ${problem}`;
}

/** Servers reject these mistakes when they first apply the template, with messages that the fake cannot reproduce. */
function checkAction(words: readonly string[]): void {
  const fail = (what: string): UnsupportedByFake =>
    new UnsupportedByFake(`${what} in a username_template, which servers reject`);
  const field = words.find(word => /^\.[a-z]/i.test(word) && word !== '.DisplayName' && word !== '.RoleName');
  if (field !== undefined) throw fail(`the field ${field}`);
  // Quoted text may contain blanks, pipes and parentheses. A character in single quotes is a number in Go.
  let text = words.map(word => word.replace(/^["`].*/s, '""').replace(/^'.*/s, "''")).join(' ');
  /** Returns the first word of the last command, which stands for the type of the result. */
  const checkPipeline = (pipeline: string): string => {
    let piped: string[] = [];
    for (const command of pipeline.replace(/^.*=/, '').split('|')) {
      const [name = '', ...written] = command.trim().split(/ +/);
      const args = [...written, ...piped];
      const types = signatures.get(name);
      if (types && types.length !== args.length) throw fail(`${name} with ${args.length} arguments`);
      if (types?.some((type, index) => type !== (typeOf(args[index] ?? '') ?? type)))
        throw fail(`${name} with arguments other than (${types.join(', ')})`);
      if (Number(args[0]) < (shortestLengths.get(name) ?? Number.NEGATIVE_INFINITY))
        throw fail(`an invalid length for ${name}`);
      piped = [name];
    }
    return piped.join();
  };
  const innermost = /\(([^()]*)\)/;
  while (innermost.test(text)) text = text.replace(innermost, (_all, inner: string) => checkPipeline(inner));
  if (/[()]/.test(text)) throw fail('an unmatched parenthesis');
  checkPipeline(text);
}

/** The type of a literal, a field or the result of a function. That of a variable, for example, is unknown. */
function typeOf(word: string): GoType | undefined {
  if (signatures.has(word) || /^(""|\.(Display|Role)Name|print(f|ln)?|html|js|urlquery)$/.test(word))
    return 'string';
  if (/^(''|len)$/.test(word) || Number.isInteger(Number(word))) return 'int';
  return /^(true|false|nil|not|eq|ne|[lg][te]|\.|-?\d*\.\d+)$/.test(word) ? 'other' : undefined;
}
