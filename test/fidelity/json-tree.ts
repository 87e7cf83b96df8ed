/** JSON with everything that `JSON.parse` loses: key order, duplicate keys, and the spelling of numbers. */
export type JsonTree =
  | { readonly kind: 'object'; readonly entries: readonly (readonly [key: string, value: JsonTree])[] }
  | { readonly kind: 'array'; readonly items: readonly JsonTree[] }
  | { readonly kind: 'string'; readonly text: string }
  | { readonly kind: 'number' | 'boolean' | 'null'; readonly text: string };

export interface ReadJson {
  readonly tree: JsonTree;
  /** The text after the value: nothing, or a newline. */
  readonly rest: string;
}

/** Parses one value from the start of a text. Returns undefined if it is not JSON. */
export function readJson(text: string): ReadJson | undefined {
  let at = 0;
  const space = (): void => {
    while (text[at] === ' ' || text[at] === '\n' || text[at] === '\t' || text[at] === '\r') at++;
  };
  const match = (pattern: RegExp): string => {
    pattern.lastIndex = at;
    const found = pattern.exec(text)?.[0];
    if (found === undefined) throw new SyntaxError(`not JSON at ${at}`);
    at += found.length;
    return found;
  };
  const string = (): string => JSON.parse(match(/"(?:[^"\\]|\\.)*"/y)) as string;
  const value = (): JsonTree => {
    space();
    switch (text[at]) {
      case '{': {
        const entries: [string, JsonTree][] = [];
        list('}', () => {
          const key = string();
          space();
          match(/:/y);
          entries.push([key, value()]);
        });
        return { kind: 'object', entries };
      }
      case '[': {
        const items: JsonTree[] = [];
        list(']', () => items.push(value()));
        return { kind: 'array', items };
      }
      case '"':
        return { kind: 'string', text: string() };
      case 't':
      case 'f':
        return { kind: 'boolean', text: match(/true|false/y) };
      case 'n':
        return { kind: 'null', text: match(/null/y) };
      default:
        return { kind: 'number', text: match(/-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?/y) };
    }
  };
  const list = (end: string, member: () => void): void => {
    at++;
    space();
    if (text[at] === end) {
      at++;
      return;
    }
    for (;;) {
      space();
      member();
      space();
      if (text[at] === end) break;
      match(/,/y);
    }
    at++;
  };
  try {
    const tree = value();
    return { tree, rest: text.slice(at) };
  } catch {
    return undefined;
  }
}

export function writeJson(tree: JsonTree): string {
  switch (tree.kind) {
    case 'object':
      return `{${tree.entries.map(([key, value]) => `${JSON.stringify(key)}:${writeJson(value)}`).join(',')}}`;
    case 'array':
      return `[${tree.items.map(writeJson).join(',')}]`;
    case 'string':
      return JSON.stringify(tree.text);
    default:
      return tree.text;
  }
}
