import { problem, type SnapshotProblem } from './problem.ts';

/** The two files that have a line in SHA256SUMS. */
export type SummedMember = 'meta.json' | 'state.bin';

const summed: readonly SummedMember[] = ['meta.json', 'state.bin'];

/**
 * Parses SHA256SUMS. Returns the checksum of each file in lower-case hex, and all problems with its lines.
 */
export function parseSha256Sums(text: string): {
  readonly sums: ReadonlyMap<SummedMember, string>;
  readonly problems: readonly SnapshotProblem[];
} {
  const sums = new Map<SummedMember, string>();
  const problems: SnapshotProblem[] = [];
  const lines = text.split('\n');
  if (lines.pop() !== '') {
    problems.push(
      problem({ code: 'sums-line', line: lines.length + 1, detail: 'it does not end with a newline' }),
    );
  }
  for (const [at, line] of lines.entries()) {
    const refuse = (detail: string) => problems.push(problem({ code: 'sums-line', line: at + 1, detail }));
    const [, sum, name] = /^([0-9a-f]{64}) {2}(.+)$/.exec(line) ?? [];
    const member = summed.find(known => known === name);
    if (sum === undefined) refuse('not 64 lower-case hex digits, two spaces and a name');
    else if (member === undefined) refuse('it names a file that a snapshot does not have');
    else if (sums.has(member)) refuse(`"${member}" has a line already`);
    else sums.set(member, sum);
    if (problems.length > 8) break;
  }
  for (const member of summed) {
    if (!sums.has(member)) problems.push(problem({ code: 'sums-missing', member }));
  }
  return { sums, problems };
}

/** Formats the lines as the servers do. Servers write them in no fixed order. */
export function formatSha256Sums(sums: Iterable<readonly [SummedMember, string]>): string {
  return [...sums].map(([member, sum]) => `${sum}  ${member}\n`).join('');
}

/**
 * Returns whether two checksum files have the same lines in any order. A server generates SHA256SUMS and
 * SHA256SUMS.sealed separately, each in random order.
 */
export function sameSums(one: Uint8Array, other: Uint8Array): boolean {
  const sorted = (bytes: Uint8Array): string => new TextDecoder().decode(bytes).split('\n').sort().join('\n');
  return sorted(one) === sorted(other);
}
