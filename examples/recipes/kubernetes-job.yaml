# A Job for the programs of docs/kubernetes.md, with a role that covers them all.
# Apply it in the namespace "vault".
apiVersion: v1
kind: ServiceAccount
metadata: { name: vault-ops }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: vault-ops }
rules:
  - { apiGroups: [""], resources: [secrets], verbs: [create, get, patch] }
  - apiGroups: [""] # to replace and upgrade pods
    resources: [pods, persistentvolumeclaims]
    verbs: [get, list, watch, delete]
  - { apiGroups: [apps], resources: [statefulsets], verbs: [get] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: vault-ops }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: vault-ops }
subjects: [{ kind: ServiceAccount, name: vault-ops }]
---
apiVersion: batch/v1
kind: Job
metadata: { name: vault-bootstrap }
spec:
  backoffLimit: 0 # a repeated replacement would delete the pod's volume again
  template:
    spec:
      serviceAccountName: vault-ops
      restartPolicy: Never
      containers:
        - name: bootstrap
          image: images.example/vault-ops:1
          workingDir: /app
          command: [node, bootstrap.mjs]
          volumeMounts: [{ name: ca, mountPath: /app/tls }]
      volumes:
        - name: ca
          secret: { secretName: vault-tls, items: [{ key: ca.crt, path: ca.crt }] }
