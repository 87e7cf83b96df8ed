import { type Facts, vaultFlavors } from '../wire/flavor.ts';

// The texts are copied from `GET /sys/policies/acl/default` and `…/response-wrapping` on new servers
// (OpenBao 2.7.2 and 2.6.2, Vault 2.0.1 and 1.21.0), to the byte: clients may compare them.

const openingRules = `
# Allow tokens to look up their own properties
path "auth/token/lookup-self" {
    capabilities = ["read"]
}

# Allow tokens to renew themselves
path "auth/token/renew-self" {
    capabilities = ["update"]
}

# Allow tokens to revoke themselves
path "auth/token/revoke-self" {
    capabilities = ["update"]
}

# Allow a token to look up its own capabilities on a path
path "sys/capabilities-self" {
    capabilities = ["update"]
}

# Allow a token to look up its own entity by id or name
path "identity/entity/id/{{identity.entity.id}}" {
  capabilities = ["read"]
}
path "identity/entity/name/{{identity.entity.name}}" {
  capabilities = ["read"]
}


# Allow a token to look up its resultant ACL from all policies. This is useful
# for UIs. It is an internal path because the format may change at any time
# based on how the internal ACL features and capabilities change.
path "sys/internal/ui/resultant-acl" {
    capabilities = ["read"]
}

# Allow a token to renew a lease via lease_id in the request body; old path for
# old clients, new path for newer
`;

const oldRenew = `path "sys/renew" {
    capabilities = ["update"]
}
`;

const middleRules = `path "sys/leases/renew" {
    capabilities = ["update"]
}

# Allow looking up lease properties. This requires knowing the lease ID ahead
# of time and does not divulge any sensitive information.
path "sys/leases/lookup" {
    capabilities = ["update"]
}

# Allow a token to manage its own cubbyhole
path "cubbyhole/*" {
    capabilities = ["create", "read", "update", "delete", "list"]
}

# Allow a token to wrap arbitrary values in a response-wrapping token
path "sys/wrapping/wrap" {
    capabilities = ["update"]
}

# Allow a token to look up the creation time and TTL of a given
# response-wrapping token
path "sys/wrapping/lookup" {
    capabilities = ["update"]
}

# Allow a token to unwrap a response-wrapping token. This is a convenience to
# avoid client token swapping since this is also part of the response wrapping
# policy.
path "sys/wrapping/unwrap" {
    capabilities = ["update"]
}

# Allow general purpose tools
path "sys/tools/hash" {
    capabilities = ["update"]
}
path "sys/tools/hash/*" {
    capabilities = ["update"]
}
`;

const controlGroup = `
# Allow checking the status of a Control Group request if the user has the
# accessor
path "sys/control-group/request" {
    capabilities = ["update"]
}
`;

const closingRules = `
# Allow a token to make requests to the Authorization Endpoint for OIDC providers.
path "identity/oidc/provider/+/authorize" {
    capabilities = ["read", "update"]
}
`;

const wrapping = `
path "cubbyhole/response" {
    capabilities = ["create", "read"]
}

path "sys/wrapping/unwrap" {
    capabilities = ["update"]
}
`;

const wrappingRevokeSelf = `
path "auth/token/revoke-self" {
    capabilities = ["update"]
}
`;

/** Vault's `control-group` policy, which can be read but is not listed. */
export const controlGroupPolicy: string = `
path "cubbyhole/control-group" {
    capabilities = ["update", "create", "read"]
}

path "sys/wrapping/unwrap" {
    capabilities = ["update"]
}
`;

/** `default-ceiling` of Vault 2. */
export const ceilingPolicy = `
# Allow an entity to inspect its own registration information
path "agent-registry/registration/entity_id/{{identity.entity.id}}" {
  capabilities = ["read"]
}

# Allow an entity to read the default policies
path "policy/default" {
  capabilities = ["read"]
}
path "policy/default-ceiling" {
  capabilities = ["read"]
}
`;

/**
 * The text of a built-in policy. Tokens get `default` unless they opt out, and wrapping tokens get
 * `response-wrapping`.
 */
export function builtinPolicy(name: 'default' | 'response-wrapping', { flavor }: Facts): string {
  if (name === 'response-wrapping') {
    return flavor === 'openbao-2.7' ? wrapping + wrappingRevokeSelf : wrapping;
  }
  return vaultFlavors.includes(flavor)
    ? openingRules + oldRenew + middleRules + controlGroup + closingRules
    : openingRules + middleRules + closingRules;
}
