import { goQuote } from './go-quote.ts';

const functions =
  /^(and|call|eq|ge|gt|html|index|js|le|len|lt|ne|not|or|print|printf|println|slice|urlquery|true|false|nil)$/;
const opening = /^(if|range|with|block|define)$/;
const keywords = /^(else|end|template|break|continue)$/;
const token =
  /\s+|\/\*.*?\*\/|"(?:\\.|[^"\\])*"|`[^`]*`|'(?:\\.|[^'\\])+'|:=|[|(),=]|(?:[-+](?=\d))?[\p{L}\d_.$]+|-(?=\s|\}\})/suy;

interface TemplateOptions {
  /** Whether a name is a function that the server adds to those of Go. */
  readonly isFunction?: (name: string) => boolean;
  /** Gets the words of each action that runs unconditionally. */
  readonly onAction?: (words: readonly string[]) => void;
}

/** Why Go's `text/template` cannot parse a text: its delimiters, characters, functions or nesting. */
export function templateProblem(
  text: string,
  { isFunction, onAction }: TemplateOptions = {},
): string | undefined {
  let depth = 0;
  for (let at = text.indexOf('{{'); at !== -1; at = text.indexOf('{{', at)) {
    const words: string[] = [];
    for (at += 2; !text.startsWith('}}', at); at = token.lastIndex) {
      if (at === text.length) return 'unclosed action';
      token.lastIndex = at;
      const [word] = token.exec(text) ?? [];
      if (word === undefined) return badCharacter(text.codePointAt(at) ?? 0);
      if (!/^(\s+|-)$/.test(word)) words.push(word);
    }
    const [first] = words;
    if (first === undefined) return 'missing value for command';
    if (first.startsWith('/*')) continue;
    const unknown = words.find(word => /^[\p{L}_]/u.test(word) && !isOfGo(word) && !isFunction?.(word));
    if (unknown !== undefined) return `function ${goQuote(unknown.replace(/\..*/, ''))} not defined`;
    if (opening.test(first) && words.length === 1) return `missing value for ${first}`;
    if (depth === 0 && (first === 'end' || first === 'else')) return `unexpected {{${first}}}`;
    if (opening.test(first)) depth++;
    if (first === 'end') depth--;
    if (depth === 0) onAction?.(words);
  }
  return depth > 0 ? 'unexpected EOF' : undefined;
}

function isOfGo(word: string): boolean {
  return [functions, opening, keywords].some(known => known.test(word));
}

function badCharacter(code: number): string {
  return `bad character U+${code.toString(16).toUpperCase().padStart(4, '0')} '${String.fromCodePoint(code)}'`;
}
