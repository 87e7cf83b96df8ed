/**
 * Returns a wrong key share in hex, with an x coordinate that none of the given shares has. A server picks its
 * coordinates at random, and rejects a duplicate with a different error.
 */
export function wrongShare(...given: readonly string[]): string {
  const taken = given.map(share => share.slice(-2));
  const x = ['fe', 'fd', 'fc', 'fb', 'fa'].find(each => !taken.includes(each));
  if (x === undefined) throw new Error('wrongShare: more shares were given than it has spare x coordinates');
  return `${'5a'.repeat(32)}${x}`;
}

/** Returns a hex share with another first character, which no check of its format can detect. */
export function mistyped(share: string): string {
  return (share.startsWith('a') ? 'b' : 'a') + share.slice(1);
}
