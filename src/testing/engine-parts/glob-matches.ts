/** Compares with `*` as a wildcard anywhere. */
export function globMatches(glob: string, text: string): boolean {
  const pattern = glob.split('*').map(piece => piece.replace(/[.+?^${}()|[\]\\/]/g, '\\$&'));
  return new RegExp(`^${pattern.join('.*')}$`, 's').test(text);
}
