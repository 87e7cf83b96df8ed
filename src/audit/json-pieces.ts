/** Whether a line begins a JSON document that goes on in the next line, as an indented export does. */
export function opensDocument(line: string): boolean {
  return /^[\s[]*(?:\{|$)/.test(line) && /[[{]\s*$/.test(line);
}

/** The brackets that a line of a JSON document opens, less those that it closes. */
export function bracketBalance(line: string): number {
  let [balance, isInString] = [0, false];
  for (let at = 0; at < line.length; at++) {
    const character = line[at];
    if (character === '\\') at++;
    else if (character === '"') isInString = !isInString;
    else if (isInString) continue;
    else if (character === '{' || character === '[') balance++;
    else if (character === '}' || character === ']') balance--;
  }
  return balance;
}

/** Whether a line is only the beginning or the end of a JSON object, other than one of the server's own log. */
export function isPartOfObject(line: string): boolean {
  if (line.includes('"@level"')) return false;
  if (/^\{"[^}]*$/.test(line)) return true;
  // An end may begin inside a string, so its quotes do not tell which braces count.
  const endsLikeObject = /(?:"|^\s*(?!\s))[\w:.[\]{}-]*\}\s*$/.test(line);
  return endsLikeObject && line.split('}').length > line.split('{').length;
}
