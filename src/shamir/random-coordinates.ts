/**
 * Returns the first `count` x coordinates of a uniformly random permutation of 1..255.
 *
 * `next` returns one uniform byte. Each byte is masked to the bits that the range needs, and discarded if it
 * is still out of range (rejection sampling), so no coordinate is more likely than another.
 */
export function randomCoordinates(count: number, next: () => number): number[] {
  const picks: number[] = [];
  // The shuffle is sparse: an index that it has not touched implicitly holds that index plus 1.
  const moved = new Array<number>(255);
  for (let at = 0; at < count; at++) {
    const range = 255 - at;
    const mask = (1 << (32 - Math.clz32(range - 1))) - 1;
    let pick = next() & mask;
    while (pick >= range) pick = next() & mask;
    const other = at + pick;
    picks.push(moved[other] ?? other + 1);
    moved[other] = moved[at] ?? at + 1;
  }
  return picks;
}
