import type { FakeClock } from '../controls/fake-clock.ts';
import type { Policies } from '../endpoint/core.ts';
import type { ParsedPolicy } from '../policy/decision.ts';
import { buildAcl, builtinPolicy, type PolicyAcl, parsePolicy } from '../policy/index.ts';
import type { TokenEntry } from '../records/token.ts';
import { scanKeys } from '../storage/scan-keys.ts';
import type { CoreStore } from '../storage/store.ts';
import type { Facts } from '../wire/flavor.ts';
import { goTime } from '../wire/go-time.ts';
import type { Json } from '../wire/json.ts';
import type { IdentityStore } from './identity-store.ts';
import type { TokenStore } from './token-store.ts';

const prefix = 'sys/policy/';

/** A policy as it is stored. */
export type StoredPolicy = {
  readonly text: string;
  readonly version: number;
  readonly cas_required: boolean;
  /** Empty for built-in policies. */
  readonly modified: string;
  readonly expiration?: string;
  readonly allow_wildcards_in_identity_templates?: boolean;
  readonly allow_slashes_in_identity_templates?: boolean;
};

/** The ACL policies, and the compiled rules of each caller. Those are kept until a policy or an entity changes. */
export class PolicyStore implements Policies {
  readonly #store: CoreStore;
  readonly #facts: Facts;
  readonly #clock: FakeClock;
  readonly #identity: IdentityStore;
  readonly #parsed = new Map<string, { readonly stored: StoredPolicy; readonly parsed: ParsedPolicy }>();
  readonly #acls = new Map<string, PolicyAcl>();
  #version = -1;
  /** When the first policy expires that is in one of the compiled rules. */
  #nextEndMs = Number.POSITIVE_INFINITY;

  constructor(store: CoreStore, facts: Facts, clock: FakeClock, identity: IdentityStore) {
    this.#store = store;
    this.#facts = facts;
    this.#clock = clock;
    this.#identity = identity;
  }

  static setUp(store: CoreStore, facts: Facts, nowMs: number): void {
    for (const [index, name] of (['default', 'response-wrapping'] as const).entries()) {
      const result: StoredPolicy = {
        text: builtinPolicy(name, facts),
        version: 1,
        cas_required: false,
        modified: goTime(nowMs + index / 8),
      };
      store.put(prefix + name, result);
    }
  }

  exists(name: string): boolean {
    return name === 'root' || this.get(name) !== undefined;
  }

  /** The names of stored policies in the server's order, without the hidden ones and `root`. */
  names(): readonly string[] {
    return scanKeys(this.#store, prefix).filter(
      name => name !== 'response-wrapping' && this.get(name) !== undefined,
    );
  }

  get(name: string): StoredPolicy | undefined {
    const stored = this.#store.get<StoredPolicy & { [name: string]: Json }>(prefix + name);
    if (stored?.expiration !== undefined && Date.parse(stored.expiration) <= this.#clock.now())
      return undefined;
    return stored;
  }

  /** Stores a policy. Throws an `ErrorResponse` if it cannot be parsed. */
  put(name: string, stored: StoredPolicy): void {
    parsePolicy(name, stored.text, this.#facts, stored);
    this.#store.put(prefix + name, stored);
  }

  delete(name: string): void {
    this.#store.delete(prefix + name);
  }

  acl(entry: TokenEntry, tokens: TokenStore): PolicyAcl {
    const identities = this.#store.version('identity/entity/') + this.#store.version('identity/group/');
    const version = this.#store.version(prefix) * 2 ** 24 + identities;
    if (version !== this.#version || this.#clock.now() >= this.#nextEndMs) {
      this.#acls.clear();
      this.#version = version;
      this.#nextEndMs = Number.POSITIVE_INFINITY;
    }
    const names = tokens.policiesOf(entry);
    const key = `${entry.entity_id} ${names.join(' ')}`;
    const known = this.#acls.get(key);
    if (known) return known;
    const result = this.aclOf(names, entry.entity_id);
    if (this.#acls.size > 1000) this.#acls.clear();
    this.#acls.set(key, result);
    return result;
  }

  aclOf(names: readonly string[], entityId: string): PolicyAcl {
    const parsed = names.map(name => this.#parse(name)).filter(policy => policy !== undefined);
    const entity = this.#identity.entity(entityId);
    const groups = this.#identity.groupsOf(entityId);
    const who = { root: names.includes('root'), entity, groups };
    return buildAcl(parsed, who, this.#facts, () => this.#clock.now());
  }

  #parse(name: string): ParsedPolicy | undefined {
    const stored = this.get(name);
    if (stored === undefined) return undefined;
    if (stored.expiration !== undefined)
      this.#nextEndMs = Math.min(this.#nextEndMs, Date.parse(stored.expiration));
    const known = this.#parsed.get(name);
    if (known?.stored === stored) return known.parsed;
    const parsed = parsePolicy(name, stored.text, this.#facts, stored);
    this.#parsed.set(name, { stored, parsed });
    return parsed;
  }
}
