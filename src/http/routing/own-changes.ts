import { requestsWrapping } from '../request/headers.ts';
import { overwritesNothing, type PreparedRequest } from '../request/prepare.ts';

/** Writes that only create or end a credential. A standby forwards the requests of a token that it does not know yet. */
const credentialWrites = [
  /\/auth\/(?:token\/(?!roles\/)|.+\/(?:login|oidc\/(?:auth_url|callback|poll))(?:\/|$))/,
  /\/sys\/(?:leases|wrapping|mfa\/validate|tools|audit-hash)\b/,
  /\/(?:issue|sign|datakey\/\w+)\/[^/]+$/,
];

/** Reads that the client's own writes do not affect, or that a session or a backup cannot do without. */
const unaffectedReads = /\/(?:auth\/token\/lookup-self|sys\/(?:internal|leases|storage)\/)/;

/** A bound for the map below. */
const maxAreas = 1000;

/** Numbers the writes that have changed stored data, and knows which reads they can affect. */
export class OwnChanges {
  count = 0;
  /** The last change below each first segment of a path. */
  readonly #byArea = new Map<string, number>();
  /** The last change that can affect every read, such as that of a policy or a mount. */
  #ofAll = 0;

  record(request: PreparedRequest): void {
    const isSecret = request.route.includes('{+kv');
    if (!isSecret && (overwritesNothing(request) || credentialWrites.some(path => path.test(request.path))))
      return;
    const area = areaOf(request);
    this.count++;
    if (area === 'sys' || area === 'identity' || this.#byArea.size >= maxAreas) this.#ofAll = this.count;
    else this.#byArea.set(area, this.count);
  }

  /** Returns the number of the last change that a request must see: 0 for none, and `Infinity` for those of all clients. */
  neededBy(request: PreparedRequest): number {
    const { call, isRemoval, isRead, reads, path } = request;
    if (isRemoval) return Infinity;
    // A standby forwards a request for a wrapping token.
    if (!isRead || reads === 'any' || call.mayBeStale || requestsWrapping(request.headers)) return 0;
    const needed =
      reads === 'leader' ? Infinity : Math.max(this.#ofAll, this.#byArea.get(areaOf(request)) ?? 0);
    return needed > 0 && !unaffectedReads.test(path) ? needed : 0;
  }
}

function areaOf({ namespace, path }: PreparedRequest): string {
  return (namespace || path.slice('/v1/'.length)).split(/[/?]/, 1)[0] as string;
}
