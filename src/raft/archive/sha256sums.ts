import { problem, type SnapshotProblem } from './problem.ts';

/** The two files that have a line in SHA256SUMS. */
export type ChecksummedMember = 'meta.json' | 'state.bin';

const checksummedMembers: readonly ChecksummedMember[] = ['meta.json', 'state.bin'];

/**
 * Parses SHA256SUMS. Returns the checksum of each file in lower-case hex, and all problems with its lines.
 */
export function parseSha256Sums(text: string): {
  readonly sums: ReadonlyMap<ChecksummedMember, string>;
  readonly problems: readonly SnapshotProblem[];
} {
  const checksums = new Map<ChecksummedMember, string>();
  const problems: SnapshotProblem[] = [];
  const lines = text.split('\n');
  if (lines.pop() !== '') {
    problems.push(
      problem({ code: 'sums-line', line: lines.length + 1, detail: 'it does not end with a newline' }),
    );
  }
  for (const [at, line] of lines.entries()) {
    const reject = (detail: string) => problems.push(problem({ code: 'sums-line', line: at + 1, detail }));
    const [, sum, name] = /^([0-9a-f]{64}) {2}(.+)$/.exec(line) ?? [];
    const member = checksummedMembers.find(known => known === name);
    if (sum === undefined) reject('not 64 lower-case hex digits, two spaces and a name');
    else if (member === undefined) reject('it names a file that a snapshot does not have');
    else if (checksums.has(member)) reject(`"${member}" has a line already`);
    else checksums.set(member, sum);
    if (problems.length > 8) break;
  }
  for (const member of checksummedMembers) {
    if (!checksums.has(member)) problems.push(problem({ code: 'sums-missing', member }));
  }
  return { sums: checksums, problems };
}

/** Formats the lines as the servers do. Servers write them in no fixed order. */
export function formatSha256Sums(checksums: Iterable<readonly [ChecksummedMember, string]>): string {
  return [...checksums].map(([member, sum]) => `${sum}  ${member}\n`).join('');
}

/**
 * Returns whether two checksum files have the same lines in any order. A server generates SHA256SUMS and
 * SHA256SUMS.sealed separately, each in random order.
 */
export function sameChecksums(one: Uint8Array, other: Uint8Array): boolean {
  const sorted = (bytes: Uint8Array): string => new TextDecoder().decode(bytes).split('\n').sort().join('\n');
  return sorted(one) === sorted(other);
}
