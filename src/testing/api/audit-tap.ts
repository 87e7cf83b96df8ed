import { rejectExtra } from '../../core/options/read-options.ts';
import { warn } from '../../core/warn.ts';
import type { AuditedLine } from '../cluster/world.ts';
import { aFunction, aString, checkArgument, checkMembers, type Rules } from '../controls/check-argument.ts';
import type { Harness } from '../dispatch/harness.ts';

/**
 * The output of the audit devices of all nodes. The fake writes no files, so read its file devices here. Like a server,
 * it audits nothing until a device is enabled. Reading the lines of no device emits a process warning.
 */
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

const rules: Rules<AuditWhich> = { device: aString, node: aString };

export function auditTap(harness: Harness): AuditTap {
  let hasWarned = false;
  const lines = (where: string, which: AuditWhich, extra: unknown): readonly string[] => {
    const { device, node } = checkMembers(where, which, rules);
    rejectExtra(where, extra);
    const isWanted = (path: string): boolean =>
      device === undefined || path === device || path === `${device}/`;
    const found = harness.auditLines.entries.filter(line => isWanted(line.device));
    if (found.length === 0 && !hasWarned && !harness.nodes.some(one => one.auditDevices.some(isWanted))) {
      hasWarned = true;
      warnOfMissingDevice(harness, device);
    }
    return found.filter(line => node === undefined || line.node === node).map(line => line.line);
  };
  return {
    lines(which = {}) {
      return lines('audit.lines', which, arguments[1]);
    },
    entries(which = {}) {
      return lines('audit.entries', which, arguments[1]).map(
        line => JSON.parse(line.slice(line.indexOf('{'))) as Record<string, unknown>,
      );
    },
    on(listener) {
      checkArgument('audit.on', listener, aFunction);
      return harness.auditLines.listen(listener);
    },
    clear() {
      harness.auditLines.entries.length = 0;
    },
  };
}

/** Only warns, because a test may well assert that nothing was audited. */
function warnOfMissingDevice({ facts }: Harness, device: string | undefined): void {
  const advice = facts.openbao
    ? "create the fake with audit: [{ type: 'file', path: 'file', options: { file_path: 'discard' } }]"
    : enableByApi;
  const named = device === undefined ? '' : ` at ${JSON.stringify(device)}`;
  warn(`fake.audit has no entries, because no audit device is enabled${named}; ${advice}`, 'INPUT');
}

const enableByApi = "write { type: 'file', options: { file_path: 'discard' } } to sys/audit/file";

/** Only warns, because one set of options may serve several flavors. */
export function warnOfIgnoredDevices({ facts, declaredAudit }: Harness): void {
  if (declaredAudit.length === 0) return;
  const paths = new Set(declaredAudit.map(({ path }) => path.replace(/\/$/, '')));
  if (!facts.openbao)
    warn(
      `the fake ignores "audit", because only OpenBao declares audit devices; on Vault, ${enableByApi}`,
      'INPUT',
    );
  else if (paths.size < declaredAudit.length)
    warn('the fake enables only the last device of each path in "audit"; give each its own path', 'INPUT');
}
