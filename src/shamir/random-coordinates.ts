/**
 * Takes `count` distinct x coordinates from 1..255 off a random permutation, each order equally likely.
 *
 * `next` gives one uniform byte. A byte is cut to the bits the range needs and thrown away when it is still out
 * of range, so no coordinate is likelier than another.
 */
export function randomCoordinates(count: number, next: () => number): number[] {
  const picks: number[] = [];
  // A place that the shuffle has not touched holds its own number, counted from 1.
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
