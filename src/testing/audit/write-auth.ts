import type { AuthBlock } from '../endpoint/logical-response.ts';
import type { Decision } from '../policy/decision.ts';
import type { Namespace } from '../records/namespace.ts';
import type { TokenEntry } from '../records/token.ts';
import type { AuditEvent } from './audit-event.ts';
import {
  type AuditStyle,
  memberOrder,
  namesOf,
  writeMap,
  writeMembers,
  writeNumber,
  writeText,
  writeTexts,
} from './audit-style.ts';
import type { Outcome } from './outcome.ts';

const authOrder = memberOrder(
  [
    'client_token',
    'accessor',
    'display_name',
    'policies',
    'token_policies',
    'identity_policies',
    'policy_results',
    'metadata',
    'num_uses',
    'remaining_uses',
    'entity_id',
    'token_type',
    'token_ttl',
    'token_issue_time',
  ],
  { token_policies: 'token_issue_time' },
);
const grantOrder = memberOrder(['name', 'namespace_id', 'namespace_path', 'type']);

/** The `auth` of a line: the caller, or the user who logged in. Empty if there is neither. */
export function writeLineAuth(event: AuditEvent, outcome: Outcome, style: AuditStyle): string {
  const { request, decision, response } = event;
  if (outcome.auth === 'granted' && response?.auth !== undefined) {
    return writeGrantedAuth({ ...response.auth, num_uses: 0 }, event, style);
  }
  if (request.token !== undefined) return writeCaller(event, request.token, style);
  const open = outcome.auth === 'caller' && decision?.allowed === true;
  if (open) return '{"policy_results":{"allowed":true},"token_type":"default"}';
  return style.facts.openbao ? '{"token_type":"default"}' : '';
}

interface CallerText {
  readonly style: AuditStyle;
  readonly clientToken: string;
  readonly decision: Decision | undefined;
  readonly policies: readonly string[];
  readonly text: string;
}

/** Caches the last text for each token, because most of its requests get the same decision. */
const written = new WeakMap<TokenEntry, CallerText>();

function writeCaller(event: AuditEvent, token: TokenEntry, style: AuditStyle): string {
  const { decision, policies, request } = event;
  const { clientToken } = request;
  const last = written.get(token);
  if (
    last !== undefined &&
    last.style === style &&
    last.decision === decision &&
    last.policies === policies &&
    last.clientToken === clientToken
  ) {
    return last.text;
  }
  const text = writeMembers(namesOf(authOrder, style.facts), {
    client_token: writeText(style.secret(clientToken === '' ? token.id : clientToken)),
    accessor: writeText(style.accessor(token.accessor)),
    display_name: writeText(token.display_name),
    policies: writeTexts(policies),
    token_policies: writeTexts(token.policies),
    identity_policies: writeTexts(event.identityPolicies),
    policy_results: decision === undefined ? '' : writeResults(decision, request.namespace, style),
    metadata: writeMap(token.meta),
    remaining_uses: writeNumber(usesBefore(token)),
    entity_id: writeText(token.entity_id),
    token_type: writeText(token.type),
    token_ttl: writeNumber(token.creation_ttl),
    token_issue_time: writeText(issueTime(token)),
  });
  written.set(token, { style, clientToken, decision, policies, text });
  return text;
}

/** The audit entry shows how many uses the token had before this request. */
function usesBefore({ num_uses }: TokenEntry): number {
  if (num_uses === 0) return 0;
  return num_uses < 0 ? 1 : num_uses + 1;
}

function issueTime({ creationMs }: TokenEntry): string {
  return `${new Date(creationMs).toISOString().slice(0, 19)}Z`;
}

function writeResults(decision: Decision, { id, path }: Namespace, style: AuditStyle): string {
  if (!decision.allowed) return '{"allowed":false}';
  const names = namesOf(grantOrder, style.facts);
  const grants = decision.granting.map(name =>
    writeMembers(names, {
      name: writeText(name),
      namespace_id: writeText(name === 'root' ? 'root' : id),
      namespace_path: writeText(name === 'root' ? '' : path),
      type: '"acl"',
    }),
  );
  if (grants.length === 0) return '{"allowed":true}';
  // Vault 1.21 prepends one empty entry for each granting policy.
  const shown = style.facts.openbao ? grants : [...grants.map(() => '{"type":""}'), ...grants];
  return `{"allowed":true,"granting_policies":[${shown.join()}]}`;
}

/** The `auth` of a response that returns a token. */
export function writeGrantedAuth(auth: AuthBlock, event: AuditEvent, style: AuditStyle): string {
  const { token } = event.request;
  const own = token !== undefined && token.accessor !== '' && token.accessor === auth.accessor;
  return writeMembers(namesOf(authOrder, style.facts), {
    client_token: writeText(style.secret(auth.client_token)),
    accessor: writeText(style.accessor(auth.accessor)),
    display_name: writeText(own ? token.display_name : displayName(event)),
    policies: writeTexts(auth.policies ?? []),
    token_policies: writeTexts(auth.token_policies),
    identity_policies: writeTexts(auth.identity_policies ?? []),
    metadata: writeMap(auth.metadata),
    num_uses: writeNumber(auth.num_uses),
    entity_id: writeText(auth.entity_id),
    token_type: writeText(auth.token_type),
    token_ttl: writeNumber(auth.lease_duration),
    token_issue_time: own ? writeText(issueTime(token)) : '',
  });
}

function displayName({ response, request }: AuditEvent): string {
  if (response?.login !== undefined) return response.login.displayName;
  const { mount, token } = request;
  if (mount.class === 'auth' && token === undefined) {
    const where = mount.path
      .replace(/^auth\//, '')
      .replace(/\/$/, '')
      .replaceAll('/', '-');
    const user = response?.auth?.metadata?.['username'];
    return user === undefined ? where : `${where}-${user}`;
  }
  const requested = request.data['display_name'];
  if (typeof requested !== 'string' || requested === '') return 'token';
  return `token-${requested.replace(/[^a-zA-Z0-9-]/g, '-').replace(/-+$/, '')}`;
}
