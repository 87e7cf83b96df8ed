const closingBrackets: Readonly<Record<string, string>> = { '(': ')', '[': ']', '<': '>' };

/** Replaces each note in brackets or after "#" with a space. No note continues past a Unicode line separator. */
export function withoutNotes(text: string): string {
  return text
    .split(/(?=[\u2028\u2029])/)
    .map(lineWithoutNotes)
    .join('');
}

/** A regular expression would search the rest of the line again for each bracket that is never closed. */
function lineWithoutNotes(line: string): string {
  const unclosed = new Set<string>();
  let kept = '';
  let from = 0;
  for (const { 0: opening, index } of line.matchAll(/[([<]|\s#/g)) {
    if (index < from || unclosed.has(opening)) continue;
    const closing = closingBrackets[opening];
    const last = closing === undefined ? line.length - 1 : line.indexOf(closing, index);
    if (last < 0) unclosed.add(opening);
    else {
      kept += `${line.slice(from, index)} `;
      from = last + 1;
    }
  }
  return kept + line.slice(from);
}
