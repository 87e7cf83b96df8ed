import type { AuditedLine } from '../cluster/world.ts';
import type { Harness } from '../dispatch/harness.ts';

/** The output of the audit devices of all nodes. The fake writes no files, so read its file devices here. */
export interface AuditTap {
  /**
   * Returns the lines, oldest first, without newlines. `which` filters them by device (such as `file/`) or by
   * node.
   */
  lines(which?: AuditWhich): readonly string[];
  /** Returns the same lines as `lines`, parsed as JSON. */
  entries(which?: AuditWhich): readonly Readonly<Record<string, unknown>>[];
  /** Calls `listener` for every new line. Returns a function that unsubscribes it. */
  on(listener: (line: AuditedLine) => void): () => void;
  /** Deletes the lines that were written so far. */
  clear(): void;
}

/** Filters audit lines by device path and by node ID. */
export interface AuditWhich {
  readonly device?: string;
  readonly node?: string;
}

export function auditTap(harness: Harness): AuditTap {
  const lines = ({ device, node }: AuditWhich = {}): readonly string[] =>
    harness.auditLines.entries
      .filter(line => device === undefined || line.device === device || line.device === `${device}/`)
      .filter(line => node === undefined || line.node === node)
      .map(line => line.line);
  return {
    lines,
    entries: which =>
      lines(which).map(line => JSON.parse(line.slice(line.indexOf('{'))) as Record<string, unknown>),
    on: listener => harness.auditLines.listen(listener),
    clear() {
      harness.auditLines.entries.length = 0;
    },
  };
}
