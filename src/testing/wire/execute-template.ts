import { UnsupportedByFake } from './unsupported.ts';

type TemplateFunction = (...args: string[]) => string;

/** Functions by their name, and fields by their name with its leading dot. */
export type TemplateFunctions = Readonly<Record<string, TemplateFunction>>;

/** Executes the Go template of a setting. This knows pipelines and the common string functions, but no control flow. */
export function executeTemplate(template: string, own: TemplateFunctions, setting: string): string {
  const unknown = (word: string): never => {
    throw new UnsupportedByFake(`${JSON.stringify(word)} in a ${setting}`);
  };
  const functions: TemplateFunctions = {
    lowercase: (text = '') => text.toLowerCase(),
    uppercase: (text = '') => text.toUpperCase(),
    replace: (from = '', to = '', text = '') => text.split(from).join(to),
    truncate: (length, text = '') => text.slice(0, Number(length)),
    printf: (format = '', ...args) =>
      format.replace(/%./g, verb => (/[sdv]/.test(verb) ? args.shift() : undefined) ?? unknown(verb)),
    ...own,
  };
  const resolve = (word: string): TemplateFunction => {
    if (/^\d+$/.test(word)) return () => word;
    if (/^("[^\\]*"|`[^`]*`)$/.test(word)) return () => word.slice(1, -1);
    return (Object.hasOwn(functions, word) && functions[word]) || unknown(word);
  };
  // A hyphen inside a delimiter removes the white space outside it.
  return template.replace(/(?:\s*\{\{-\s|\{\{)(.*?)(?:\s-\}\}\s*|\}\})/gs, (_all, action: string) =>
    pipeline(action.match(/"[^"\\]*"|`[^`]*`|[()|]|[^\s()|]+/g) ?? [], resolve),
  );
}

/** Takes words up to the closing parenthesis or the end. Each command gets the previous result as its last argument. */
function pipeline(words: string[], resolve: (word: string) => TemplateFunction): string {
  const operand = (): TemplateFunction => {
    const word = words.shift() ?? '';
    if (word !== '(') return resolve(word);
    const value = pipeline(words, resolve);
    return () => value;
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
