/**
 * A share of no cluster, as hex, at a place where none of the given ones is: two of one place are refused for another
 * reason, and where a server puts its shares is chance.
 */
export function wrongShare(...given: readonly string[]): string {
  const taken = given.map(share => share.slice(-2));
  const place = ['fe', 'fd', 'fc', 'fb', 'fa'].find(each => !taken.includes(each));
  if (place === undefined) throw new Error('wrongShare: more shares were given than it has places');
  return `${'5a'.repeat(32)}${place}`;
}
