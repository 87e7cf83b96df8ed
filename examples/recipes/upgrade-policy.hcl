# The least-privilege policy for upgradeCluster. Apply it with: vault policy write upgrade upgrade-policy.hcl

path "sys/storage/raft/configuration" { capabilities = ["read"] }
path "sys/storage/raft/snapshot" { capabilities = ["read"] }
path "sys/ha-status" { capabilities = ["read"] }
path "sys/mounts" { capabilities = ["read"] }
path "sys/auth" { capabilities = ["read"] }
path "sys/namespaces" { capabilities = ["list"] }

# Rolling restart: whether another node can take over
path "sys/step-down" { capabilities = ["update", "sudo"] }

# Which rollback applies
path "sys/version-history" { capabilities = ["list"] }

# Vault Enterprise: whether automated upgrades are off
path "sys/storage/raft/autopilot/configuration" { capabilities = ["read"] }

# Which identities the new version locks out
path "sys/policies/acl/*" { capabilities = ["list", "read"] }
path "identity/entity/id/*" { capabilities = ["list", "read"] }
path "identity/entity-alias/id" { capabilities = ["list"] }
path "identity/group/*" { capabilities = ["read"] }

# Namespaces. Repeat with +/+/ for the next level.
path "+/sys/mounts" { capabilities = ["read"] }
path "+/sys/auth" { capabilities = ["read"] }
path "+/sys/namespaces" { capabilities = ["list"] }
path "+/sys/policies/acl/*" { capabilities = ["list", "read"] }
path "+/identity/entity/id/*" { capabilities = ["list", "read"] }
path "+/identity/entity-alias/id" { capabilities = ["list"] }
path "+/identity/group/*" { capabilities = ["read"] }

# The rehearsal of unseal shares, on OpenBao and on Vault 2
path "sys/rotate/root/*" {
  capabilities = ["create", "read", "update", "delete"]
}
path "sys/rekey/*" {
  capabilities = ["create", "read", "update", "delete"]
}
