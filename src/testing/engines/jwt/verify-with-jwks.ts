import { nodeOf } from '../../cluster/node-of.ts';
import type { PublishedJwks, PublishedKey } from '../../cluster/world.ts';
import type { Call } from '../../endpoint/engine.ts';
import { invalidToken } from '../../engine-parts/read-claims.ts';
import { algorithms, badSignature, parseJwt, type VerifiedJwt } from '../../engine-parts/verify-jwt.ts';
import { goQuote } from '../../wire/go-quote.ts';
import { type ErrorResponse, errorResponse } from '../../wire/server-error.ts';
import { UnsupportedByFake } from '../../wire/unsupported.ts';
import { urlProblem } from '../../wire/url-problem.ts';
import type { JwtConfig } from './config-record.ts';
import { discoveryProblem, jwksSources, requestProblem } from './key-sources.ts';

/** What one node has fetched for one mount, by URL. */
interface KeyCache {
  readonly keys: Map<string, readonly PublishedKey[]>;
  /** Vault 2 keeps the key IDs of `jwks_pairs` apart from the keys, and refreshes them separately. */
  readonly kids: Map<string, readonly string[]>;
}

// A node holds its root key in memory until it is sealed, restarted or reset, which is also the lifetime of its caches.
const caches = new WeakMap<object, Map<string, KeyCache & { readonly validFor: string }>>();

type Login = Pick<Call, 'node' | 'mount' | 'core'>;

/** Verifies a token with the keys that a server would fetch, which the test has supplied. Throws the server's error. */
export function verifyWithJwks(call: Login, config: JwtConfig, text: string): VerifiedJwt {
  checkUsable(call, config);
  const sets = suppliedSets(call, config);
  const cache = keyCacheOf(call, config);
  const selectsByKid = config.jwks_pairs.length > 0 && call.core.facts.flavor === 'vault-2.0';
  const candidates = selectsByKid ? setWithKid(text, sets, cache) : sets;
  const malformed = (why: string): ErrorResponse => badSignature(`oidc: malformed jwt: ${why}`);
  const token = parseJwt(text, malformed);
  if (!algorithms.includes(token.algorithm)) {
    const expected = algorithms.map(name => goQuote(name)).join(' ');
    throw malformed(`unexpected signature algorithm ${goQuote(token.algorithm)}; expected [${expected}]`);
  }
  // Servers ignore the `alg` and `use` of a key.
  const verifies = ({ kid, key }: PublishedKey): boolean =>
    (token.kid === '' || token.kid === kid) && token.isSignedBy(key);
  for (const [url, keys] of candidates) {
    // A server fetches only if no cached key verifies the token, so a retired key is accepted until then.
    if (cache.keys.get(url)?.some(verifies)) return token.verified();
    cache.keys.set(url, keys);
    if (keys.some(verifies)) return token.verified();
  }
  throw badSignature('failed to verify id token signature');
}

/** Rejects a login on a mount whose configuration was accepted, but cannot provide keys. */
function checkUsable({ core }: Login, config: JwtConfig): void {
  if (config.oidc_client_id !== '' && !core.facts.openbao)
    throw errorResponse('error configuring token validator: unsupported config type');
  const problem = discoveryProblem(config);
  if (problem)
    throw errorResponse(`error configuring token validator: keyset configuration error: ${problem}`);
  const failed = config.jwks_url && requestProblem(config.jwks_url);
  if (!failed) return;
  const step = urlProblem(config.jwks_url) ? "can't create request:" : 'get keys failed';
  throw badSignature(`fetching keys oidc: ${step} ${failed}`);
}

function suppliedSets(call: Login, config: JwtConfig): PublishedJwks {
  const published = nodeOf(call).world.jwks;
  const urls = config.oidc_discovery_url
    ? [config.oidc_discovery_url]
    : jwksSources(config).map(({ url }) => url);
  return new Map(
    urls.map(url => {
      const keys = published.get(url);
      if (keys !== undefined) return [url, keys];
      // A password or a query may be a secret.
      const shown = url.replace(/\/\/[^/?#]*@/, '//...@').replace(/\?.*/s, '?...');
      throw new UnsupportedByFake("a JWT login without the provider's keys", {
        test: `supply them with fake.setJwks(${goQuote(shown)}, { keys })`,
        command: 'configure jwt_validation_pubkeys instead of a URL, or use a real server',
      });
    }),
  );
}

/** Vault 2 tries only the first of `jwks_pairs` that has the token's key ID. */
function setWithKid(text: string, sets: PublishedJwks, { kids }: KeyCache): PublishedJwks {
  const { kid } = parseJwt(text, why => invalidToken(`error parsing token: ${why}`));
  if (kid === '') throw invalidToken('token missing kid header parameter');
  const hasKid = (url: string): boolean => kids.get(url)?.includes(kid) === true;
  if (![...sets.keys()].some(hasKid)) {
    for (const [url, keys] of sets) {
      const fetched = keys.map(key => key.kid);
      kids.set(url, fetched);
    }
  }
  const found = [...sets].find(([url]) => hasKid(url));
  if (found !== undefined) return new Map([found]);
  throw invalidToken(
    `error searching for key set with kid ${kid}: no key found with kid ${kid} in any JWKS endpoint`,
  );
}

/** The cache of a mount. It starts empty after a write of the configuration, and after an election. */
function keyCacheOf(call: Pick<Call, 'node' | 'mount'>, config: JwtConfig): KeyCache {
  const { id, state, group } = nodeOf(call);
  const memory = state.rootKey ?? state;
  const byMount = caches.get(memory) ?? new Map();
  caches.set(memory, byMount);
  const [name, validFor] = [`${id} ${call.mount.uuid}`, `${config.revision} ${group?.state.term}`];
  if (byMount.get(name)?.validFor !== validFor)
    byMount.set(name, { validFor, keys: new Map(), kids: new Map() });
  return byMount.get(name);
}
