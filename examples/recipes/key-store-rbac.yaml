# The least-privilege role for kubernetesKeyStore. Apply it in a dedicated namespace. The secrets are
# immutable, so each rekey needs another name in resourceNames. Unsealing needs only the verb "get".
apiVersion: v1
kind: ServiceAccount
metadata: { name: vault-keys }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: vault-keys }
rules:
  - apiGroups: [""]
    resources: [secrets]
    verbs: [create]
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [vault-keys-1, vault-keys-2]
    verbs: [get, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: vault-keys }
roleRef: { kind: Role, name: vault-keys }
subjects: [{ kind: ServiceAccount, name: vault-keys }]
