# Values for the Helm chart of Vault or OpenBao. See docs/kubernetes.md.
global: { tlsDisable: false }
server:
  # Only OpenBao's chart has this setting. A bootstrap waits for every pod, and
  # by default that chart creates the second only when the first is unsealed.
  podManagementPolicy: Parallel
  volumes: [{ name: tls, secret: { secretName: vault-tls } }]
  volumeMounts: [{ name: tls, mountPath: /tls }]
  dataStorage: { mountPath: /vault/data }
  ha:
    enabled: true
    raft:
      enabled: true
      # Each pod's name becomes its node_id. Generated IDs work too, but never
      # change this for pods that have data.
      setNodeId: true
      config: |
        listener "tcp" {
          address = "[::]:8200"
          tls_cert_file = "/tls/tls.crt"
          tls_key_file = "/tls/tls.key"
        }
        storage "raft" { path = "/vault/data" }
        # Without this block, the vault-active service selects no pod.
        service_registration "kubernetes" {}
