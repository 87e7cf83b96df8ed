import type { Position, Token, TokenType } from './hcl-token.ts';

const end = '';
const punctuation: Readonly<Record<string, TokenType>> = {
  '[': 'LBRACK',
  ']': 'RBRACK',
  '{': 'LBRACE',
  '}': 'RBRACE',
  ',': 'COMMA',
};

const isSpace = (char: string): boolean => char === ' ' || char === '\t' || char === '\n' || char === '\r';
const isDecimal = (char: string): boolean => char >= '0' && char <= '9' && char.length === 1;
const isHex = (char: string): boolean => /^[0-9a-fA-F]$/.test(char);
const isAscii = (char: string): boolean => char.length === 1 && char < '\u0080';
const isLetter = (char: string): boolean =>
  isAscii(char)
    ? (char >= 'a' && char <= 'z') || (char >= 'A' && char <= 'Z') || char === '_'
    : char !== end && /^\p{L}$/u.test(char);
const isDigit = (char: string): boolean =>
  isAscii(char) ? char >= '0' && char <= '9' : char !== end && /^\p{Nd}$/u.test(char);

/**
 * Splits HCL 1, or with `json` its JSON form, into tokens. Continues after an unexpected character; `problem`
 * keeps the last error, as the server does.
 */
export class HclScanner {
  problem: { readonly position: Position; readonly message: string } | undefined;
  readonly #text: string;
  readonly #json: boolean;
  #at = 0;
  #line = 1;
  #column = 0;
  #lineLength = 0;
  #atBefore = 0;
  #lineBefore = 1;
  #columnBefore = 0;

  constructor(text: string, json = false) {
    this.#text = text;
    this.#json = json;
  }

  scan(): Token {
    let char = this.#next();
    while (isSpace(char)) char = this.#next();
    const start = this.#at - char.length;
    const position = this.#position();
    const type = this.#json ? this.#jsonToken(char) : this.#token(char);
    return { type, text: this.#text.slice(start, this.#at), position };
  }

  #token(char: string): TokenType {
    if (isLetter(char)) {
      const text = this.#identifier(char, true);
      return text === 'true' || text === 'false' ? 'BOOL' : 'IDENT';
    }
    if (isDecimal(char)) return this.#number(char);
    switch (char) {
      case end:
        return 'EOF';
      case '"':
        this.#string();
        return 'STRING';
      case '#':
      case '/':
        this.#comment(char);
        return 'COMMENT';
      case '.':
        return this.#period();
      case '<':
        this.#heredoc();
        return 'HEREDOC';
      case '=':
        return 'ASSIGN';
      case '+':
        return 'ADD';
      case '-':
        return isDecimal(this.#peek()) ? this.#number(this.#next()) : 'SUB';
    }
    const type = punctuation[char];
    if (type === undefined) this.#fail('illegal char');
    return type ?? 'ILLEGAL';
  }

  #jsonToken(char: string): TokenType {
    if (isLetter(char)) {
      const text = this.#identifier(char, false);
      if (text === 'true' || text === 'false') return 'BOOL';
      if (text === 'null') return 'NULL';
      this.#fail('illegal char');
      return 'ILLEGAL';
    }
    if (isDecimal(char)) return this.#jsonNumber(char);
    switch (char) {
      case end:
        return 'EOF';
      case '"':
        this.#string();
        return 'STRING';
      case '.':
        return this.#period();
      case ':':
        return 'COLON';
      case '-':
        if (isDecimal(this.#peek())) return this.#jsonNumber(this.#next());
        this.#fail('illegal char');
        return 'ILLEGAL';
    }
    const type = punctuation[char];
    if (type === undefined) this.#fail(`illegal char: ${char}`);
    return type ?? 'ILLEGAL';
  }

  #next(): string {
    const char = this.#peek();
    if (char === end) {
      this.#column++;
      return end;
    }
    this.#atBefore = this.#at;
    this.#lineBefore = this.#line;
    this.#columnBefore = this.#column;
    this.#at += char.length;
    this.#column++;
    if (char === '\n') {
      this.#line++;
      this.#lineLength = this.#column;
      this.#column = 0;
    }
    if (!this.#json && char === '\u0000') {
      this.#fail('unexpected null character (0x00)');
      return end;
    }
    if (!this.#json && char === '\ue123') {
      this.#fail('unicode code point U+E123 reserved for internal use');
      return '\ufffd';
    }
    return char;
  }

  #back(): void {
    this.#at = this.#atBefore;
    this.#line = this.#lineBefore;
    this.#column = this.#columnBefore;
  }

  /** Returns a whole code point, because the servers count columns in those. */
  #peek(): string {
    const point = this.#text.codePointAt(this.#at);
    return point === undefined ? end : String.fromCodePoint(point);
  }

  #position(): Position {
    return this.#column > 0
      ? { line: this.#line, column: this.#column }
      : { line: this.#line - 1, column: this.#lineLength };
  }

  #fail(message: string): void {
    const position = this.#position();
    this.problem = { position: position.line > 0 ? position : { line: 1, column: 1 }, message };
  }

  #identifier(first: string, dots: boolean): string {
    let text = first;
    let char = this.#next();
    while (isLetter(char) || isDigit(char) || char === '-' || (dots && char === '.')) {
      text += char;
      char = this.#next();
    }
    if (char !== end) this.#back();
    return text;
  }

  #comment(first: string): void {
    if (first === '#' || this.#peek() !== '*') {
      if (first === '/' && this.#peek() !== '/') {
        this.#fail("expected '/' for comment");
        return;
      }
      let char = this.#next();
      while (char !== '\n' && char !== end) char = this.#next();
      if (char !== end) this.#back();
      return;
    }
    this.#next();
    let char = this.#next();
    for (;;) {
      if (char === end) {
        this.#fail('comment not terminated');
        return;
      }
      const last = char;
      char = this.#next();
      if (last === '*' && char === '/') return;
    }
  }

  #period(): TokenType {
    if (!isDecimal(this.#peek())) return 'PERIOD';
    this.#exponent(this.#digits(this.#peek()));
    return 'FLOAT';
  }

  #number(first: string): TokenType {
    if (first === '0') {
      let char = this.#next();
      if (char === 'x' || char === 'X') {
        char = this.#next();
        let found = false;
        while (isHex(char)) {
          char = this.#next();
          found = true;
        }
        if (!found) this.#fail('illegal hexadecimal number');
        if (char !== end) this.#back();
        return 'NUMBER';
      }
      let illegalOctal = false;
      while (isDecimal(char)) {
        char = this.#next();
        if (char === '8' || char === '9') illegalOctal = true;
      }
      if (char === 'e' || char === 'E' || char === '.') return this.#rest(char);
      if (illegalOctal) this.#fail('illegal octal number');
      if (char !== end) this.#back();
      return 'NUMBER';
    }
    this.#digits(first);
    return this.#afterDigits();
  }

  #jsonNumber(first: string): TokenType {
    const start = this.#at;
    this.#digits(first);
    const type = this.#afterDigits();
    if (type === 'NUMBER' && first === '0' && this.#at !== start) this.#fail('numbers cannot start with 0');
    return type;
  }

  #afterDigits(): TokenType {
    const char = this.#next();
    if (char === 'e' || char === 'E' || char === '.') return this.#rest(char);
    if (char !== end) this.#back();
    return 'NUMBER';
  }

  #rest(char: string): TokenType {
    if (char === '.') {
      const after = this.#digits(this.#peek());
      if (after === 'e' || after === 'E') this.#exponent(this.#next());
    } else {
      this.#exponent(char);
    }
    return 'FLOAT';
  }

  #digits(first: string): string {
    let char = first;
    let scanned = false;
    while (isDecimal(char)) {
      char = this.#next();
      scanned = true;
    }
    if (scanned && char !== end) this.#back();
    return char;
  }

  #exponent(mark: string): void {
    if (mark !== 'e' && mark !== 'E') return;
    let char = this.#next();
    if (char === '-' || char === '+') char = this.#next();
    this.#digits(char);
  }

  #string(): void {
    let braces = 0;
    for (;;) {
      const char = this.#next();
      if (char === end || (char === '\n' && (this.#json || braces === 0))) {
        this.#fail('literal not terminated');
        return;
      }
      if (char === '"' && (this.#json || braces === 0)) return;
      if (braces === 0 && char === '$' && this.#peek() === '{') {
        braces++;
        this.#next();
      } else if (braces > 0 && char === '{') {
        braces++;
      }
      if (braces > 0 && char === '}') braces--;
      if (char === '\\') this.#escape();
    }
  }

  #escape(): void {
    const char = this.#next();
    if ('abfnrtv\\"'.includes(char) && char !== end) return;
    if (char >= '0' && char <= '7' && char.length === 1) this.#escapeDigits(char, 8, 3);
    else if (char === 'x') this.#escapeDigits(this.#next(), 16, 2);
    else if (char === 'u') this.#escapeDigits(this.#next(), 16, 4);
    else if (char === 'U') this.#escapeDigits(this.#next(), 16, 8);
    else this.#fail('illegal char escape');
  }

  #escapeDigits(first: string, base: 8 | 16, count: number): void {
    const fits = (char: string): boolean => isHex(char) && Number.parseInt(char, 16) < base;
    let char = first;
    let left = count;
    while (left > 0 && fits(char)) {
      char = this.#next();
      if (char === end) break;
      left--;
    }
    if (left > 0) this.#fail('illegal char escape');
    if (left !== count && char !== end) this.#back();
  }

  #heredoc(): void {
    if (this.#next() !== '<') {
      this.#fail("heredoc expected second '<', didn't see it");
      return;
    }
    const start = this.#at;
    let char = this.#next();
    if (char === '-') char = this.#next();
    while (isLetter(char) || isDigit(char)) char = this.#next();
    if (char === end) {
      this.#fail('heredoc not terminated');
      return;
    }
    if (char === '\r' && this.#peek() === '\n') char = this.#next();
    if (char !== '\n') {
      this.#fail('invalid characters in heredoc anchor');
      return;
    }
    const anchor = this.#text.slice(start, this.#at - 1).trimEnd();
    if (anchor === '' || anchor === '-') {
      this.#fail('zero-length heredoc anchor');
      return;
    }
    const wanted = anchor.replace(/^-/, '');
    let lineStart = this.#at;
    for (;;) {
      char = this.#next();
      if (char === end) {
        this.#fail('heredoc not terminated');
        return;
      }
      if (char === '\n') {
        if (this.#text.slice(lineStart, this.#at - 1).trim() === wanted) return;
        lineStart = this.#at;
      }
    }
  }
}
