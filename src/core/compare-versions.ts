/**
 * Compares the first `parts` numbers of two server versions, as a comparator for `sort` does. What follows them,
 * such as `+ent`, is ignored.
 */
export function compareVersions(one: string, other: string, parts = 3): number {
  const [left, right] = [one, other].map(version => version.match(/\d+/g));
  for (let at = 0; at < parts; at++) {
    const difference = Number(left?.[at] ?? 0) - Number(right?.[at] ?? 0);
    if (difference !== 0) return difference;
  }
  return 0;
}
