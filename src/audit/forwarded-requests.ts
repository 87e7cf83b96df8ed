import type { AuditLogEntry, Entries } from './entry.ts';
import { RecentMap } from './recent.ts';
import { fullPath, mayBeForwarded, timeMsOf } from './request-facts.ts';

/** The lines that one node logged for a request. */
interface Copy {
  readonly fingerprint: string;
  readonly timeMs: number;
  readonly held: AuditLogEntry[];
  state: 'open' | 'parked' | 'kept' | 'dropped';
  hasResponse: boolean;
}

/** The copies of equal requests in one window of time, as long as their other copy is missing. */
interface Unpaired {
  served: number;
  readonly attempts: Copy[];
}

/** Covers the time to forward a request, and the difference between the clocks of two nodes. */
const windowMs = 10_000;
const maxParked = 10_000;

/**
 * Keeps one copy of each request in the merged logs of a cluster. An OpenBao standby attempts a request, logs a failure,
 * and forwards it. The active node logs it again under another id, so the two are paired by connection, token, content
 * and time. They may come in either order. A copy without its pair is always kept.
 */
export class ForwardedRequests {
  readonly #keeps: 'first' | 'served' | 'all';
  readonly #byId = new RecentMap<Copy>();
  readonly #unpaired = new RecentMap<Unpaired>();
  /** Request lines that wait for their response, which says whether they are a standby's attempt. */
  readonly #open = new Set<Copy>();
  /** Attempts that wait for the active node's copy. */
  readonly #parked = new Set<Copy>();

  /** `first` delays only a request that repeats another. `served` delays each until its response. */
  constructor(entries: Entries, keeps: 'first' | 'served') {
    // `followAuditLog` reads one node, so there are no pairs. It also saves its position behind a line that waits here.
    this.#keeps = 'resumed' in entries ? 'all' : keeps;
  }

  /** Returns the lines that are known to be kept after this one. */
  push(entry: AuditLogEntry): AuditLogEntry[] {
    const { id, remote_port: port } = entry.request;
    if (this.#keeps === 'all' || !id || !port) return [entry];
    const copy = this.#byId.get(id) ?? this.#add(id, entry);
    copy.held.push(entry);
    if (entry.type === 'response' && !copy.hasResponse) {
      copy.hasResponse = true;
      if (mayBeForwarded(entry)) this.#attempted(copy);
      else this.#served(copy);
    } else if (!this.#needsResponse(copy, entry)) this.#served(copy);
    const [oldest] = this.#parked;
    return [...(oldest && this.#parked.size > maxParked ? this.#unpark(oldest) : []), ...release(copy)];
  }

  /** Returns the request lines whose response is overdue at the time of this entry. Some requests never have one. */
  overdueAt(entry: AuditLogEntry): AuditLogEntry[] {
    const lines: AuditLogEntry[] = [];
    for (const copy of this.#open) {
      if (Math.abs(timeMsOf(entry) - copy.timeMs) < windowMs) break;
      this.#served(copy);
      lines.push(...release(copy));
    }
    return lines;
  }

  /** Returns all lines that still wait. */
  end(): AuditLogEntry[] {
    const open = [...this.#open];
    for (const copy of open) this.#served(copy);
    return [...[...this.#parked].flatMap(copy => this.#unpark(copy)), ...open.flatMap(release)];
  }

  #add(id: string, entry: AuditLogEntry): Copy {
    const [fingerprint, timeMs] = [fingerprintOf(entry), timeMsOf(entry)];
    const copy: Copy = { fingerprint, timeMs, held: [], state: 'open', hasResponse: false };
    this.#byId.set(id, copy);
    this.#open.add(copy);
    return copy;
  }

  #needsResponse(copy: Copy, { auth }: AuditLogEntry): boolean {
    // A standby attempts only what a policy has allowed.
    if (auth?.policy_results?.allowed !== true) return false;
    return this.#keeps === 'served' || this.#near(copy).some(one => one.served + one.attempts.length > 0);
  }

  #served(copy: Copy): void {
    if (!this.#open.delete(copy)) return;
    const attempts = this.#near(copy).find(one => one.attempts.length > 0)?.attempts;
    const attempt = attempts?.shift();
    if (attempt === undefined) this.#own(copy).served += 1;
    else if (this.#parked.delete(attempt)) drop(attempt);
    copy.state = attempt?.state === 'kept' ? 'dropped' : 'kept';
  }

  #attempted(copy: Copy): void {
    if (copy.state === 'dropped') return;
    const isOpen = this.#open.delete(copy);
    // Without its response, this copy was counted as served.
    if (!isOpen) this.#own(copy).served = Math.max(0, this.#own(copy).served - 1);
    const twin = this.#near(copy).find(one => one.served > 0);
    if (twin === undefined) this.#own(copy).attempts.push(copy);
    else twin.served -= 1;
    if (!isOpen) return;
    copy.state = twin ? 'dropped' : this.#keeps === 'first' ? 'kept' : 'parked';
    if (copy.state === 'parked') this.#parked.add(copy);
  }

  #unpark(copy: Copy): AuditLogEntry[] {
    this.#parked.delete(copy);
    copy.state = 'kept';
    return release(copy);
  }

  #own(copy: Copy): Unpaired {
    const unpaired = this.#unpaired.get(windowKey(copy, 0)) ?? { served: 0, attempts: [] };
    this.#unpaired.set(windowKey(copy, 0), unpaired);
    return unpaired;
  }

  #near(copy: Copy): Unpaired[] {
    return [0, -1, 1].flatMap(shift => this.#unpaired.get(windowKey(copy, shift)) ?? []);
  }
}

function release(copy: Copy): AuditLogEntry[] {
  if (copy.state === 'dropped') drop(copy);
  return copy.state === 'kept' ? copy.held.splice(0) : [];
}

function drop(copy: Copy): void {
  copy.state = 'dropped';
  copy.held.length = 0;
}

function windowKey({ fingerprint, timeMs }: Copy, shift: number): string {
  return `${Math.floor(timeMs / windowMs) + shift} ${fingerprint}`;
}

function fingerprintOf(entry: AuditLogEntry): string {
  const { remote_address, remote_port, client_token, operation, data } = entry.request;
  // A standby that is behind can take an update for a create.
  const verb = operation === 'create' ? 'update' : operation;
  const content = fnv1a(JSON.stringify([client_token, fullPath(entry), data]));
  return `${remote_address} ${remote_port} ${verb} ${content}`;
}

/** Keeps a large request small in memory. */
function fnv1a(text: string): number {
  let hash = 0x811c9dc5;
  for (let at = 0; at < text.length; at++) hash = Math.imul(hash ^ text.charCodeAt(at), 0x01000193);
  return hash;
}
