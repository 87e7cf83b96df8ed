/** The reason phrases of Go's server that differ from Node's. Go has none for 509. */
const goTexts: Readonly<Record<number, string>> = {
  413: 'Request Entity Too Large',
  414: 'Request URI Too Long',
  416: 'Requested Range Not Satisfiable',
  418: "I'm a teapot",
  509: 'status code 509',
};

/** The text after the status code. Go has its own for unknown codes. */
export function statusText(status: number): string {
  const { STATUS_CODES } = process.getBuiltinModule('node:http');
  return goTexts[status] ?? STATUS_CODES[status] ?? `status code ${status}`;
}
