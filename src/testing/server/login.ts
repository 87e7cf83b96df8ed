import type { TokenSpec } from '../endpoint/core.ts';
import type { LogicalRequest } from '../endpoint/logical-request.ts';
import type { LogicalResponse, LoginGrant } from '../endpoint/logical-response.ts';
import type { Mount } from '../records/mount.ts';
import { errorResponse } from '../wire/server-error.ts';
import { secondFactorFor } from './login-mfa.ts';
import { checkAssignable } from './reserved-policies.ts';
import { sanitizePolicies } from './sanitize-policies.ts';
import type { ServerCore } from './server-core.ts';

/** Creates the entity and the token that a login granted. */
export function login(
  core: ServerCore,
  request: LogicalRequest,
  response: LogicalResponse,
  grant: LoginGrant,
): LogicalResponse {
  const { mount } = request;
  const entity = grant.alias && core.identity.atLogin(mount, grant.alias.name, grant.alias.metadata);
  if (entity?.disabled) throw errorResponse('permission denied', 403);
  const groupAliases =
    entity && core.identity.refreshExternalGroups(entity.id, mount, grant.groupAliases ?? []);
  const policies = grant.noDefaultPolicy ? grant.policies : [...grant.policies, 'default'];
  if (policies.includes('root')) throw errorResponse('auth methods cannot create root tokens');
  const fromEntity = entity ? core.identity.policiesOf(entity.id) : [];
  checkAssignable(sanitizePolicies([...policies, ...fromEntity]), core.facts);
  const spec: TokenSpec = {
    policies,
    path: request.path,
    displayName: displayName(request, grant),
    meta: grant.metadata ?? null,
    type: tokenType(grant.tokenType, mount),
    ttl: grant.ttl ?? 0,
    maxTtl: grant.maxTtl ?? 0,
    explicitMaxTtl: grant.explicitMaxTtl ?? 0,
    period: grant.period ?? 0,
    numUses: grant.numUses ?? 0,
    renewable: grant.renewable ?? true,
    boundCidrs: grant.boundCidrs ?? [],
    entityId: entity?.id ?? '',
    mount,
    namespace: request.namespace,
    ...(groupAliases && { groupAliases }),
    ...(grant.internal && { internal: grant.internal }),
  };
  const { login: _login, ...rest } = response;
  const secondFactor = entity && secondFactorFor(core, request, spec);
  if (secondFactor) return { ...rest, ...secondFactor };
  const { auth, warnings } = core.tokens.issue(spec);
  return { ...rest, auth, warnings: [...(response.warnings ?? []), ...warnings] };
}

/** In a namespace, it includes the path of the namespace. */
function displayName({ namespace }: LogicalRequest, grant: LoginGrant): string {
  return namespace.path === ''
    ? grant.displayName
    : `${namespace.path.replaceAll('/', '-')}auth-${grant.displayName}`;
}

/** The role determines the token type, unless the mount overrides it. */
function tokenType(requested: string | undefined, mount: Mount): 'service' | 'batch' {
  if (mount.config.token_type === 'service' || mount.config.token_type === 'batch')
    return mount.config.token_type;
  const type =
    requested === undefined || requested === 'default' || requested === ''
      ? mount.config.token_type
      : requested;
  return type === 'batch' || type === 'default-batch' ? 'batch' : 'service';
}
