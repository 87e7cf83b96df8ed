import type { HclScanner } from './hcl-scanner.ts';
import { type Token, type TokenType, unknownPosition } from './hcl-token.ts';
import {
  endOfText,
  HclError,
  type HclItem,
  type HclList,
  type HclObject,
  type HclValue,
  positionText,
} from './hcl-tree.ts';

/** Parses the JSON form. Like the server, accepts truncated input and trailing text. */
export class JsonParser {
  readonly #scanner: HclScanner;
  #token: Token = { type: 'EOF', text: '', position: unknownPosition };

  constructor(scanner: HclScanner) {
    this.#scanner = scanner;
  }

  root(): HclItem[] {
    this.#scan();
    return [...this.#object().items];
  }

  #scan(): Token {
    this.#token = this.#scanner.scan();
    return this.#token;
  }

  #object(): HclObject {
    const items: HclItem[] = [];
    try {
      for (;;) {
        const item = this.#item();
        if (item === endOfText) break;
        items.push(item);
        if (this.#scan().type !== 'COMMA') break;
      }
    } catch (error) {
      if ((this.#token.type as TokenType) !== 'RBRACE') throw error;
    }
    return { kind: 'object', position: unknownPosition, items };
  }

  #item(): HclItem | typeof endOfText {
    const keys: Token[] = [];
    for (;;) {
      const { type, text, position } = this.#scan();
      if (type === 'EOF') return endOfText;
      if (type === 'STRING') {
        keys.push({ type, text, position: unknownPosition, json: true });
      } else if (type === 'COLON' && keys.length > 0) {
        const value = this.#value();
        if (value === endOfText) return endOfText;
        return { kind: 'item', keys, assigned: true, assignLine: position.line, value };
      } else {
        throw new HclError(type === 'ILLEGAL' ? 'illegal' : `expected: STRING got: ${type}`);
      }
    }
  }

  #value(): HclValue | typeof endOfText {
    const token = this.#scan();
    switch (token.type) {
      case 'NUMBER':
      case 'FLOAT':
      case 'BOOL':
        return { kind: 'literal', token: { ...token, position: unknownPosition } };
      case 'NULL':
        return { kind: 'literal', token: { type: 'STRING', text: '', position: unknownPosition } };
      case 'STRING':
        return { kind: 'literal', token: { ...token, position: unknownPosition, json: true } };
      case 'LBRACE':
        return this.#object();
      case 'LBRACK':
        return this.#list();
      case 'EOF':
        return endOfText;
      default:
        throw new HclError(
          `Expected object value, got unknown token: ${positionText(token.position)} ${token.type} ${token.text}`,
        );
    }
  }

  #list(): HclList {
    const values: HclValue[] = [];
    for (;;) {
      const token = this.#scan();
      switch (token.type) {
        case 'NUMBER':
        case 'FLOAT':
          values.push({ kind: 'literal', token: { ...token, position: unknownPosition } });
          break;
        case 'STRING':
          values.push({ kind: 'literal', token: { ...token, position: unknownPosition, json: true } });
          break;
        case 'COMMA':
        case 'BOOL':
        case 'LBRACK':
          break;
        case 'LBRACE':
          values.push(this.#object());
          break;
        case 'RBRACK':
          return { kind: 'list', position: unknownPosition, values };
        default:
          throw new HclError(`unexpected token while parsing list: ${token.type}`);
      }
    }
  }
}

/** Only the first few keys of a block have a meaning. Copying all of them to each inner block takes quadratic memory. */
const maxKeys: number = 32;

/** Turns nested JSON objects into blocks with several keys: `{"path": {"x": {}}}` becomes `path "x" {}`. */
export function flatten(items: readonly HclItem[]): HclItem[] {
  const flat: HclItem[] = [];
  const spread = (item: HclItem): void => {
    const { value } = item;
    if (value?.kind === 'object' && value.items.length > 0) {
      if (value.items.every(inner => inner.value?.kind === 'object')) {
        for (const inner of value.items) {
          const keys = item.keys.length < maxKeys ? [...item.keys, ...inner.keys] : item.keys;
          spread({ ...item, keys, value: inner.value });
        }
        return;
      }
    } else if (value?.kind === 'list' && value.values.length > 0) {
      if (value.values.every(inner => inner.kind === 'object')) {
        for (const inner of value.values) spread({ ...item, value: inner });
        return;
      }
    }
    flat.push(item);
  };
  for (const item of items) spread(item);
  for (const { value } of flat) {
    if (value?.kind === 'object') value.items = flatten(value.items);
    else if (value?.kind === 'list') {
      for (const inner of value.values) if (inner.kind === 'object') inner.items = flatten(inner.items);
    }
  }
  return flat;
}
