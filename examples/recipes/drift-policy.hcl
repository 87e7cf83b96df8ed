# The read-only policy for a dry run of bootstrapCluster. Apply it with: vault policy write drift drift-policy.hcl

path "sys/storage/raft/configuration" { capabilities = ["read"] }
path "sys/storage/raft/autopilot/*"   { capabilities = ["read"] }
path "sys/config/state/sanitized"     { capabilities = ["read"] }
path "sys/audit"                      { capabilities = ["read", "sudo"] }
path "sys/mounts"                     { capabilities = ["read"] }
path "sys/auth"                       { capabilities = ["read"] }
path "sys/policies/acl/*"             { capabilities = ["read", "list"] }
path "auth/+/role"                    { capabilities = ["list"] }
path "auth/+/role/+"                  { capabilities = ["read", "list"] }
path "auth/+/role/+/secret-id"        { capabilities = ["list"] }
