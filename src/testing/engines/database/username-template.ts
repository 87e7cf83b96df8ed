import type { Facts } from '../../wire/flavor.ts';
import { templateProblem } from '../../wire/template-problem.ts';
import { UnsupportedByFake } from '../../wire/unsupported.ts';

/** The functions that servers add to Go's templates, each with the number of its arguments. */
const argumentCounts: ReadonlyMap<string, number> = new Map(
  Object.entries({
    base64: 1,
    decode_base64: 1,
    decode_hex: 1,
    hex: 1,
    lowercase: 1,
    random: 1,
    replace: 3,
    sha256: 1,
    timestamp: 1,
    truncate: 2,
    truncate_sha256: 2,
    unix_time: 0,
    unix_time_millis: 0,
    uppercase: 1,
    uuid: 0,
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
    argumentCounts.has(word) && (openbao || !/^decode_|hex$/.test(word));
  const problem = templateProblem(template, { isFunction, onAction: checkAction });
  return problem && `${notParsed}: ${problem}`;
}

/** Servers reject these mistakes when they first apply the template, in words that the fake cannot repeat. */
function checkAction(words: readonly string[]): void {
  const fail = (what: string): UnsupportedByFake =>
    new UnsupportedByFake(`${what} in a username_template, which servers reject`);
  const field = words.find(word => /^\.[a-z]/i.test(word) && word !== '.DisplayName' && word !== '.RoleName');
  if (field !== undefined) throw fail(`the field ${field}`);
  let text = words.map(word => (/^["'`]/.test(word) ? '""' : word)).join(' ');
  const checkPipeline = (pipeline: string): string => {
    for (const [index, command] of pipeline.split('|').entries()) {
      const [name = '', ...args] = command.trim().split(/ +/);
      const count = args.length + Math.min(index, 1);
      if (count !== (argumentCounts.get(name) ?? count)) throw fail(`${name} with ${count} arguments`);
      const shortest = shortestLengths.get(name);
      const [length = ''] = args;
      if (shortest !== undefined && (length === '""' || Number(length) < shortest))
        throw fail(`an invalid length for ${name}`);
    }
    return '$result';
  };
  const innermost = /\(([^()]*)\)/;
  while (innermost.test(text)) text = text.replace(innermost, (_all, inner: string) => checkPipeline(inner));
  if (/[()]/.test(text)) throw fail('an unmatched parenthesis');
  checkPipeline(text);
}
