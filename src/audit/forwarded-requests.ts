import type { AuditLogEntry, Entries } from './entry.ts';
import { fullPath, mayBeForwarded, timeMsOf } from './entry-predicates.ts';
import { RecentMap } from './recent-map.ts';

/** The entries that one node logged for one request. A forwarded request has two copies, one per node. */
interface RequestCopy {
  readonly fingerprint: string;
  readonly timeMs: number;
  /** The entries that have been neither released nor dropped yet. */
  readonly heldEntries: AuditLogEntry[];
  /**
   * - `open`: waiting for its response, which shows whether it is a standby's attempt.
   * - `parked`: an attempt that is waiting for the served copy.
   * - `kept`: its entries are passed on.
   * - `dropped`: it is the duplicate, and its entries are discarded.
   */
  state: 'open' | 'parked' | 'kept' | 'dropped';
  hasResponse: boolean;
}

/**
 * The copies with one fingerprint in one time window whose counterpart from the other node has not been seen.
 */
interface UnpairedCopies {
  /** Served copies need no further action, so they are only counted. */
  servedCount: number;
  readonly standbyAttempts: RequestCopy[];
}

/**
 * How far apart two copies can be. It covers the time to forward a request and the clock skew between nodes.
 */
const pairingWindowMs = 10_000;
/** Bounds memory if the active node's log is missing. Above it, the oldest attempt is kept unpaired. */
const maxParkedAttempts = 10_000;

/**
 * Removes the duplicates of forwarded requests from the merged audit logs of a cluster.
 *
 * An OpenBao standby first attempts a request itself. If it cannot complete it, it logs a failure and
 * forwards the request to the active node, which logs it again under a different request id. One client
 * request then appears as two copies: the standby's *attempt*, and the copy that was *served*.
 *
 * The copies share no id, so they are paired by a fingerprint (client address and port, token, operation,
 * path and data) and by time. They can appear in either order. One copy of each pair is kept, and a copy
 * without a counterpart is always kept.
 *
 * Only the response shows whether a copy is an attempt, so entries are held back until that is known. Call
 * `releaseOverdue` for every entry of the log, `push` for the entries of interest, and `flush` at the end.
 * Each of them returns the entries that can be passed on.
 */
export class ForwardedRequests {
  readonly #mode: 'first' | 'served' | 'all';
  readonly #copiesById = new RecentMap<RequestCopy>();
  /** Keyed by time window and fingerprint. */
  readonly #unpaired = new RecentMap<UnpairedCopies>();
  /** The copies in the state `open`, the oldest first. */
  readonly #awaitingResponse = new Set<RequestCopy>();
  /** The copies in the state `parked`, the oldest first. */
  readonly #awaitingServedCopy = new Set<RequestCopy>();

  /**
   * @param mode - Which copy of a pair to keep. `first` keeps the one that appears first, and only delays a
   *   request that looks like a duplicate of an earlier one. `served` keeps the active node's copy, and so
   *   has to delay requests until their response.
   */
  constructor(entries: Entries, mode: 'first' | 'served') {
    // Only a log from `followAuditLog` has `resumed`. It covers a single node, so it contains no pairs. It
    // would also save its position past an entry that is held back here, and a crash would lose that entry.
    this.#mode = 'resumed' in entries ? 'all' : mode;
  }

  /** Adds an entry, and returns the entries that are known to be kept as a result. */
  push(entry: AuditLogEntry): AuditLogEntry[] {
    const { id, remote_port: port } = entry.request;
    if (this.#mode === 'all' || !id || !port) return [entry];
    const copy = this.#copiesById.get(id) ?? this.#addCopy(id, entry);
    copy.heldEntries.push(entry);
    if (entry.type === 'response' && !copy.hasResponse) {
      copy.hasResponse = true;
      if (mayBeForwarded(entry)) this.#settleAsAttempt(copy);
      else this.#settleAsServed(copy);
    } else if (!this.#mustAwaitResponse(copy, entry)) this.#settleAsServed(copy);
    const [oldest] = this.#awaitingServedCopy;
    return [
      ...(oldest && this.#awaitingServedCopy.size > maxParkedAttempts ? this.#releaseUnpaired(oldest) : []),
      ...release(copy),
    ];
  }

  /**
   * Releases the requests whose response is overdue at the time of this entry. Some requests never log a
   * response.
   */
  releaseOverdue(entry: AuditLogEntry): AuditLogEntry[] {
    const released: AuditLogEntry[] = [];
    for (const copy of this.#awaitingResponse) {
      if (Math.abs(timeMsOf(entry) - copy.timeMs) < pairingWindowMs) break;
      this.#settleAsServed(copy);
      released.push(...release(copy));
    }
    return released;
  }

  /** Releases all entries that are still held back. Call it at the end of the log. */
  flush(): AuditLogEntry[] {
    const awaitingResponse = [...this.#awaitingResponse];
    for (const copy of awaitingResponse) this.#settleAsServed(copy);
    return [
      ...[...this.#awaitingServedCopy].flatMap(copy => this.#releaseUnpaired(copy)),
      ...awaitingResponse.flatMap(release),
    ];
  }

  #addCopy(id: string, entry: AuditLogEntry): RequestCopy {
    const [fingerprint, timeMs] = [fingerprintOf(entry), timeMsOf(entry)];
    const copy: RequestCopy = { fingerprint, timeMs, heldEntries: [], state: 'open', hasResponse: false };
    this.#copiesById.set(id, copy);
    this.#awaitingResponse.add(copy);
    return copy;
  }

  /** Returns whether a request entry must be held back until its response. */
  #mustAwaitResponse(copy: RequestCopy, { auth }: AuditLogEntry): boolean {
    // A standby only attempts requests that a policy has allowed, so any other request has no duplicate.
    if (auth?.policy_results?.allowed !== true) return false;
    return (
      this.#mode === 'served' ||
      this.#unpairedNearby(copy).some(unpaired => unpaired.servedCount + unpaired.standbyAttempts.length > 0)
    );
  }

  /**
   * Settles an open copy as served, and pairs it with a standby's attempt if there is one. The attempt is
   * dropped, unless it has been passed on already; then this copy is dropped instead.
   */
  #settleAsServed(copy: RequestCopy): void {
    if (!this.#awaitingResponse.delete(copy)) return;
    const attempts = this.#unpairedNearby(copy).find(
      unpaired => unpaired.standbyAttempts.length > 0,
    )?.standbyAttempts;
    const attempt = attempts?.shift();
    if (attempt === undefined) this.#unpairedInWindow(copy).servedCount += 1;
    else if (this.#awaitingServedCopy.delete(attempt)) drop(attempt);
    copy.state = attempt?.state === 'kept' ? 'dropped' : 'kept';
  }

  /**
   * Settles a copy as a standby's attempt. It is dropped if the served copy has been seen. Otherwise it is
   * recorded for that copy to find, and is either kept or parked, depending on the mode.
   */
  #settleAsAttempt(copy: RequestCopy): void {
    if (copy.state === 'dropped') return;
    const wasAwaitingResponse = this.#awaitingResponse.delete(copy);
    // This copy was counted as served before its response showed that it is an attempt, so that count is
    // undone.
    if (!wasAwaitingResponse)
      this.#unpairedInWindow(copy).servedCount = Math.max(0, this.#unpairedInWindow(copy).servedCount - 1);
    const withServedCopy = this.#unpairedNearby(copy).find(unpaired => unpaired.servedCount > 0);
    if (withServedCopy === undefined) this.#unpairedInWindow(copy).standbyAttempts.push(copy);
    else withServedCopy.servedCount -= 1;
    if (!wasAwaitingResponse) return;
    copy.state = withServedCopy ? 'dropped' : this.#mode === 'first' ? 'kept' : 'parked';
    if (copy.state === 'parked') this.#awaitingServedCopy.add(copy);
  }

  /** Stops waiting for the served copy of an attempt, and releases the attempt instead. */
  #releaseUnpaired(copy: RequestCopy): AuditLogEntry[] {
    this.#awaitingServedCopy.delete(copy);
    copy.state = 'kept';
    return release(copy);
  }

  #unpairedInWindow(copy: RequestCopy): UnpairedCopies {
    const unpaired = this.#unpaired.get(windowKey(copy, 0)) ?? { servedCount: 0, standbyAttempts: [] };
    this.#unpaired.set(windowKey(copy, 0), unpaired);
    return unpaired;
  }

  /** A pair can straddle the boundary of a time window, so the adjacent windows are searched too. */
  #unpairedNearby(copy: RequestCopy): UnpairedCopies[] {
    return [0, -1, 1].flatMap(shift => this.#unpaired.get(windowKey(copy, shift)) ?? []);
  }
}

/** Returns the held entries of a kept copy, and discards those of a dropped one. */
function release(copy: RequestCopy): AuditLogEntry[] {
  if (copy.state === 'dropped') drop(copy);
  return copy.state === 'kept' ? copy.heldEntries.splice(0) : [];
}

function drop(copy: RequestCopy): void {
  copy.state = 'dropped';
  copy.heldEntries.length = 0;
}

function windowKey({ fingerprint, timeMs }: RequestCopy, shift: number): string {
  return `${Math.floor(timeMs / pairingWindowMs) + shift} ${fingerprint}`;
}

function fingerprintOf(entry: AuditLogEntry): string {
  const { remote_address, remote_port, client_token, operation, data } = entry.request;
  // A standby that lags behind can log an update as a create.
  const verb = operation === 'create' ? 'update' : operation;
  const content = fnv1a(JSON.stringify([client_token, fullPath(entry)]) + dataText(data));
  return `${remote_address} ${remote_port} ${verb} ${content}`;
}

/** Clients control the data, and can nest it so deeply that `JSON.stringify` overflows the stack. */
function dataText(data: unknown): string {
  try {
    return JSON.stringify(data ?? null);
  } catch (error) {
    if (error instanceof RangeError) return '';
    throw error;
  }
}

/** Hashes the content, so that the fingerprint of a large request uses little memory. */
function fnv1a(text: string): number {
  let hash = 0x811c9dc5;
  for (let at = 0; at < text.length; at++) hash = Math.imul(hash ^ text.charCodeAt(at), 0x01000193);
  return hash;
}
