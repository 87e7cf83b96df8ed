/**
 * Returns whether a line starts a JSON document that continues on the next line, as an indented export does.
 */
export function opensDocument(line: string): boolean {
  return /^[\s[]*(?:\{|$)/.test(line) && /[[{]\s*$/.test(line);
}

/** Returns the number of brackets that a line of JSON opens, minus the number that it closes. */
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

/**
 * Returns whether a line is only the start or the end of a JSON object. Lines of the server's operational log
 * do not count.
 */
export function isPartOfObject(line: string): boolean {
  if (line.includes('"@level"')) return false;
  if (/^\{"[^}]*$/.test(line)) return true;
  // A fragment may start inside a string, so its quotes do not show which braces are part of the syntax.
  const endsLikeObject = /(?:"|^\s*(?!\s))[\w:.[\]{}-]*\}\s*$/.test(line);
  return endsLikeObject && line.split('}').length > line.split('{').length;
}
