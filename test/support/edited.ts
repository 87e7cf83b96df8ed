export type Edits = Readonly<Record<string, string>>;

/** Throws if an edit does not apply, so that a program never runs with the manual's own addresses or paths. */
export function edited(name: string, code: string, edits: Edits): string {
  return Object.entries(edits).reduce((text, [from, to]) => {
    if (!text.includes(from)) throw new Error(`${name} has no ${from}`);
    return text.replaceAll(from, to);
  }, code);
}
