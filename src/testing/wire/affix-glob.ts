/**
 * Compares with `*` as a wildcard only at the start, the end, or both, as servers do for the parameters of a policy and
 * for AWS principals. Any other star is literal, including a lone one.
 */
export function affixGlobMatches(glob: string, text: string): boolean {
  if (glob === '*') return text === glob;
  const starts = glob.startsWith('*');
  const ends = glob.endsWith('*');
  if (starts && ends) return text.includes(glob.slice(1, -1));
  if (starts) return text.endsWith(glob.slice(1));
  if (ends) return text.startsWith(glob.slice(0, -1));
  return glob === text;
}
