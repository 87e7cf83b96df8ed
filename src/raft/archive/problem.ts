/** The four files of a snapshot, in the order the servers write them. */
export type SnapshotMemberName = 'meta.json' | 'state.bin' | 'SHA256SUMS' | 'SHA256SUMS.sealed';

/** The part of an archive in which it was truncated. */
export type TruncatedWithin =
  'gzip-header' | 'gzip-data' | 'gzip-trailer' | 'tar-header' | 'tar-member' | 'tar-padding' | 'tar-end';

/**
 * One reason why a snapshot is invalid, as a union that is discriminated by `code`. Offsets count bytes from
 * 0: `archiveOffset` in the compressed file, and `unpackedOffset` in the tar inside it.
 */
export type SnapshotProblem = { readonly message: string } & SnapshotProblemFacts;

/** The details of each problem. {@link SnapshotProblem} adds a human-readable message. */
export type SnapshotProblemFacts =
  /** The input contained no bytes. */
  | { readonly code: 'empty' }
  /** The input ended before the end of the archive. `member` is the file that was being read, if any. */
  | {
      readonly code: 'truncated';
      readonly within: TruncatedWithin;
      readonly member?: string;
      readonly archiveOffset: number;
      readonly unpackedOffset: number;
    }
  /** The input is not gzip. `looksLike` is a guess based on its first bytes. */
  | { readonly code: 'not-gzip'; readonly looksLike: 'json' | 'html' | 'tar' | 'unknown' }
  /** The input begins like gzip, but has a header that no snapshot writer produces. */
  | { readonly code: 'gzip-header'; readonly detail: string }
  | { readonly code: 'gzip-data'; readonly detail: string; readonly archiveOffset: number }
  | { readonly code: 'gzip-crc'; readonly expected: number; readonly actual: number }
  /** The length in the gzip trailer, which is stored modulo 2^32, does not match the data. */
  | { readonly code: 'gzip-length'; readonly expected: number; readonly actual: number }
  /** A second gzip stream follows the first. */
  | { readonly code: 'gzip-concatenated'; readonly archiveOffset: number }
  /** Extra bytes follow the end of the gzip stream, or of the tar in it. */
  | { readonly code: 'trailing-bytes'; readonly after: 'gzip' | 'tar'; readonly archiveOffset: number }
  | { readonly code: 'not-tar' }
  | { readonly code: 'tar-checksum'; readonly unpackedOffset: number }
  | { readonly code: 'tar-header'; readonly detail: string; readonly unpackedOffset: number }
  /**
   * A size limit was exceeded. `ratio` is the limit on the compression ratio, which protects against
   * decompression bombs.
   */
  | { readonly code: 'too-large'; readonly bound: 'archive' | 'unpacked' | 'ratio'; readonly limit: number }
  | { readonly code: 'member-missing'; readonly member: SnapshotMemberName }
  | { readonly code: 'member-unexpected'; readonly member: string }
  | { readonly code: 'member-duplicated'; readonly member: SnapshotMemberName }
  /** A member has an expected name, but is a link, a directory or a device. */
  | { readonly code: 'member-type'; readonly member: SnapshotMemberName; readonly type: string }
  | {
      readonly code: 'member-too-large';
      readonly member: SnapshotMemberName;
      readonly bytes: number;
      readonly limit: number;
    }
  /** A line of SHA256SUMS, counted from 1, that is not `<64 hex digits>  <name>`. */
  | { readonly code: 'sums-line'; readonly line: number; readonly detail: string }
  /** SHA256SUMS has no line for this file. */
  | { readonly code: 'sums-missing'; readonly member: 'meta.json' | 'state.bin' }
  /** The file does not match its checksum. */
  | {
      readonly code: 'sum-mismatch';
      readonly member: 'meta.json' | 'state.bin';
      readonly expected: string;
      readonly actual: string;
    }
  | { readonly code: 'meta-invalid'; readonly detail: string }
  /** `Size` in meta.json differs from the size of state.bin. */
  | { readonly code: 'size-mismatch'; readonly expected: number; readonly actual: number }
  /** A record of state.bin cannot be parsed. Only functions that read the records detect this. */
  | { readonly code: 'state-invalid'; readonly detail: string; readonly stateOffset: number }
  | { readonly code: 'sealed-sums-empty' }
  /**
   * SHA256SUMS.sealed is not in the servers' format, or was encrypted by a KMS and can be decrypted only by
   * that KMS.
   */
  | { readonly code: 'sealed-sums-malformed'; readonly detail: string }
  /**
   * The unseal key does not decrypt SHA256SUMS.sealed. It is from another key generation or cluster, or the
   * file is damaged.
   */
  | { readonly code: 'sealed-sums-refused' }
  /** SHA256SUMS.sealed was decrypted, but its checksums differ from those in SHA256SUMS. */
  | { readonly code: 'sealed-sums-mismatch' }
  /** The SHA-256 of the archive differs from `expectedSha256`. */
  | { readonly code: 'archive-sum'; readonly expected: string; readonly actual: string };

/**
 * Adds the human-readable message. It never contains data from the archive, except for short member names.
 */
export function problem(facts: SnapshotProblemFacts): SnapshotProblem {
  return { ...facts, message: messageFor(facts) };
}

function messageFor(p: SnapshotProblemFacts): string {
  switch (p.code) {
    case 'empty':
      return 'the archive is empty; no data was received';
    case 'truncated': {
      const member = p.member === undefined ? '' : `, inside "${p.member}"`;
      return `the archive ends too early, at byte ${p.archiveOffset} in its ${p.within}${member}; take the snapshot again`;
    }
    case 'not-gzip':
      return `not a snapshot: it does not begin like gzip${guess[p.looksLike]}`;
    case 'gzip-header':
      return `the gzip header is damaged: ${p.detail}`;
    case 'gzip-data':
      return `the compressed data is damaged before byte ${p.archiveOffset}: ${p.detail}`;
    case 'gzip-crc':
      return 'the CRC-32 at the end does not match the data; the archive is damaged';
    case 'gzip-length':
      return `the gzip trailer declares ${p.expected} bytes, but the data has ${p.actual} bytes (modulo 2^32)`;
    case 'gzip-concatenated':
      return `a second gzip stream begins at byte ${p.archiveOffset}; a snapshot is exactly one`;
    case 'trailing-bytes':
      return `unexpected data follows the end of the ${p.after}, at byte ${p.archiveOffset}`;
    case 'not-tar':
      return 'not a snapshot: the gzip stream does not contain a tar';
    case 'tar-checksum':
      return `the tar header at unpacked byte ${p.unpackedOffset} does not match its checksum`;
    case 'tar-header':
      return `the tar header at unpacked byte ${p.unpackedOffset} cannot be used: ${p.detail}`;
    case 'too-large':
      return p.bound === 'ratio'
        ? `the compression ratio is too high for a snapshot (more than ${p.limit} bytes unpacked); reading was stopped`
        : `more than the ${p.limit} bytes allowed (${p.bound}); raise the limit if this size is expected`;
    case 'member-missing':
      return `"${p.member}" is missing`;
    case 'member-unexpected':
      return `"${p.member}" does not belong in a snapshot`;
    case 'member-duplicated':
      return `"${p.member}" is there twice`;
    case 'member-type':
      return `"${p.member}" is not a regular file (tar type ${p.type})`;
    case 'member-too-large':
      return `"${p.member}" claims ${p.bytes} bytes; at most ${p.limit} are allowed`;
    case 'sums-line':
      return `SHA256SUMS line ${p.line}: ${p.detail}`;
    case 'sums-missing':
      return `SHA256SUMS has no line for "${p.member}"`;
    case 'sum-mismatch':
      return `"${p.member}" does not match its SHA-256 in SHA256SUMS`;
    case 'meta-invalid':
      return `meta.json: ${p.detail}`;
    case 'size-mismatch':
      return `meta.json says state.bin has ${p.expected} bytes, it has ${p.actual}`;
    case 'state-invalid':
      return `state.bin at byte ${p.stateOffset}: ${p.detail}`;
    case 'sealed-sums-empty':
      return 'SHA256SUMS.sealed is empty; the server stopped before it was done, take the snapshot again';
    case 'sealed-sums-malformed':
      return `SHA256SUMS.sealed: ${p.detail}`;
    case 'sealed-sums-refused':
      return 'the unseal key does not decrypt SHA256SUMS.sealed; the snapshot is of another cluster or from before a rekey';
    case 'sealed-sums-mismatch':
      return 'the unseal key decrypts SHA256SUMS.sealed, but it contains different checksums; SHA256SUMS was changed';
    case 'archive-sum':
      return `the archive has another SHA-256 than expected (${p.actual}, not ${p.expected})`;
  }
}

const guess = {
  json: '; it looks like JSON, as a server writes its errors',
  html: '; it looks like a web page',
  tar: '; it looks like the tar without its gzip',
  unknown: '',
} as const;

/** Aborts the reading of an archive from any layer. The verifier catches it, so callers never see it. */
export class DamagedArchiveError extends Error {
  readonly problem: SnapshotProblem;

  constructor(facts: SnapshotProblemFacts) {
    super(facts.code);
    this.problem = problem(facts);
  }
}
