/** The position of a token. Lines and columns start at 1 and count characters. Line 0: unknown. */
export interface Position {
  readonly line: number;
  readonly column: number;
}

/** Token types, with the names from the server's messages. */
export type TokenType =
  | 'EOF'
  | 'ILLEGAL'
  | 'COMMENT'
  | 'IDENT'
  | 'NUMBER'
  | 'FLOAT'
  | 'BOOL'
  | 'STRING'
  | 'HEREDOC'
  | 'NULL'
  | 'LBRACK'
  | 'LBRACE'
  | 'RBRACK'
  | 'RBRACE'
  | 'COMMA'
  | 'PERIOD'
  | 'COLON'
  | 'ASSIGN'
  | 'ADD'
  | 'SUB';

export interface Token {
  readonly type: TokenType;
  readonly text: string;
  readonly position: Position;
  /** Whether the string is from the JSON form, which has no `${}`. */
  readonly json?: boolean;
}

export const unknownPosition: Position = { line: 0, column: 0 };
