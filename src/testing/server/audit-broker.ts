import type { AuditEvent } from '../audit/audit-event.ts';
import { auditHash, formatAuditLine } from '../audit/index.ts';
import type { AuditDevice, AuditedHeaders } from '../records/audit-device.ts';
import type { CoreStore } from '../storage/store.ts';
import type { Facts } from '../wire/flavor.ts';
import { errorResponse } from '../wire/server-error.ts';

const prefix = 'core/audit/';
const headersKey = 'core/audited-headers';

/** One line of an audit log. It is formatted when somebody reads it, because what it describes never changes. */
export class AuditLine {
  /** The path of the device: `file/`. */
  readonly device: string;
  /** The device's options, which say where a real server would write the line. */
  readonly options: Readonly<Record<string, string>> | null;
  /** The node that wrote it. */
  node = '';
  readonly #write: () => string;
  #line: string | undefined;

  constructor(device: AuditDevice, write: () => string) {
    this.device = device.path;
    this.options = device.options;
    this.#write = write;
  }

  get line(): string {
    this.#line ??= this.#write();
    return this.#line;
  }
}

/** What one line is written from. */
export interface AuditRecord {
  readonly device: AuditDevice;
  readonly headers: AuditedHeaders;
  readonly event: AuditEvent;
}

/** Called before each line: whether the device fails now. */
export type AuditSinkFails = (device: string, phase: 'request' | 'response') => boolean;

/** The audit devices of one node. Writes every line to each of them, and rejects the request if all fail. */
export class AuditBroker {
  readonly #store: CoreStore;
  readonly #facts: Facts;
  readonly #onLine: (line: AuditLine) => void;
  fails: AuditSinkFails = () => false;
  /** Set while nothing is audited. */
  muted = false;
  /** While it is set, lines are collected here, because it is not yet known which node writes them. */
  heldBack: AuditRecord[] | undefined;

  constructor(store: CoreStore, facts: Facts, onLine: (line: AuditLine) => void) {
    this.#store = store;
    this.#facts = facts;
    this.#onLine = onLine;
  }

  devices(): readonly AuditDevice[] {
    return this.#store.keys(prefix).map(path => this.#store.get<AuditDevice>(prefix + path) as AuditDevice);
  }

  at(path: string): AuditDevice | undefined {
    return this.#store.get<AuditDevice>(prefix + path);
  }

  put(device: AuditDevice): void {
    this.#store.put(prefix + device.path, device);
  }

  remove(path: string): void {
    this.#store.delete(prefix + path);
  }

  headers(): AuditedHeaders {
    return this.#store.get<AuditedHeaders>(headersKey) ?? {};
  }

  setHeaders(headers: AuditedHeaders): void {
    this.#store.put(headersKey, headers);
  }

  hash(device: AuditDevice, text: string): string {
    return auditHash(device, text);
  }

  /** Whether any device is enabled. Check it first, because building an event takes time. */
  get on(): boolean {
    return !this.muted && this.#devices().length > 0;
  }

  log(event: AuditEvent): void {
    const devices = this.#devices();
    if (this.muted || devices.length === 0) return;
    const headers = this.headers();
    let written = 0;
    for (const device of devices) {
      if (this.fails(device.path, event.phase)) continue;
      if (this.heldBack) this.heldBack.push({ device, headers, event });
      else this.write({ device, headers, event });
      written++;
    }
    if (written === 0) throw errorResponse('internal error', 500);
  }

  write({ device, headers, event }: AuditRecord): void {
    this.#onLine(new AuditLine(device, () => formatAuditLine(event, device, headers, this.#facts)));
  }

  #version = -1;
  #known: readonly AuditDevice[] = [];

  #devices(): readonly AuditDevice[] {
    const version = this.#store.version(`${prefix}x`);
    if (version !== this.#version) {
      this.#known = this.devices();
      this.#version = version;
    }
    return this.#known;
  }
}
