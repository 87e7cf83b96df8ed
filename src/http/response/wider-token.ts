import { propertiesOf } from '../../core/properties-of.ts';
import { warnOnce } from '../../core/warn-once.ts';
import { describeRequest } from '../errors/describe-request.ts';
import type { Call } from '../request/call.ts';
import { restricts } from '../request/check-limits.ts';
import type { PreparedRequest } from '../request/prepare.ts';

const createPath = /\/auth\/token\/create(\/[^/?]+)?(?:\?|$)/;

/** Warns if a response has a new token with more policies or a longer life than its request suggests. */
export function warnOfWiderToken({ call, path, writes }: PreparedRequest, response: unknown): void {
  if (!writes) return;
  warnOfInheritedRoot(call, response);
  const created = createPath.exec(path);
  if (created?.[1] !== undefined) warnOfLostLimit(call, response);
  if (created && isMeantToBeLimited(call.body, created[1] !== undefined))
    warnOfIdentityPolicies(describeRequest(call), propertiesOf(response).auth);
}

/** The renewal of a role's token takes these limits from the role alone, even if that has none. */
function warnOfLostLimit(call: Call, response: unknown): void {
  const request = propertiesOf(call.body);
  const field = ['explicit_max_ttl', 'period'].find(name => restricts(name, request[name]));
  // A wrapped response does not show the token.
  const { renewable = request.renewable !== false && request.type !== 'batch' } = propertiesOf(
    propertiesOf(response).auth,
  );
  if (field === undefined || !renewable) return;
  const problem = `"${field}" may hold only until the token's first renewal, which applies the role's instead; unless the role has that "token_${field}", set it there, or pass renewable: false`;
  const where = describeRequest(call);
  warnOnce(`${problem} ${where}`, `${where}: ${problem}`, 'CREDENTIALS', 'input', problem);
}

/** Returns whether the request for a token chooses its policies, and does not ask for those of an entity. */
export function isMeantToBeLimited(request: unknown, hasRole: boolean): boolean {
  const { policies, entity_alias } = propertiesOf(request);
  return !entity_alias && (hasRole || Boolean(Object(policies).length));
}

/** Warns of the `identity_policies` of a token, unless it has them as `token_policies` anyway. */
export function warnOfIdentityPolicies(where: string, token: unknown): void {
  const { identity_policies, token_policies } = propertiesOf(token);
  if (!Array.isArray(identity_policies)) return;
  const inherited = identity_policies.filter(name => ![token_policies].flat().includes(name));
  if (inherited.length === 0) return;
  const message =
    `${where}: the new token gets the policies of your entity and its groups too (${inherited.join(', ')}), ` +
    'because a child token inherits that entity. To limit it, create an orphan: pass { orphan: true } as the ' +
    'options of token.create, or set "orphan" in the token role';
  warnOnce(message, message, 'CREDENTIALS');
}

/** Warns if an empty list of policies has created a root token, or a wrapped token, whose policies cannot be seen. */
function warnOfInheritedRoot(call: Call, response: unknown): void {
  if (call.body === undefined) return;
  const { policies, token_policies, allowed_policies } = propertiesOf(call.body);
  if (propertiesOf(policies ?? token_policies ?? allowed_policies).length !== 0) return;
  const { auth, wrap_info } = propertiesOf(response);
  const granted = propertiesOf(auth).policies;
  const isRoot = Array.isArray(granted) && granted.includes('root');
  if (!isRoot && !/auth\/token\/create(?:-orphan)?$/.test(String(propertiesOf(wrap_info).creation_path)))
    return;
  const problem = `the new token ${isRoot ? 'is' : 'may be'} a root token, because an empty list of policies inherits all of yours`;
  warnOnce(
    problem,
    `${describeRequest(call)}: ${problem}; name its policies, such as policies: ["default"]`,
    'CREDENTIALS',
  );
}
