# Build an image with backup.mjs of docs/backup.md. Put VAULT_ADDR, VAULT_ROLE_ID, VAULT_SECRET_ID and the
# AWS_ variables in the Secret vault-backup. VAULT_ADDR must lead to the active node.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: vault-backup
spec:
  schedule: "30 */6 * * *"
  timeZone: Etc/UTC
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 2
      activeDeadlineSeconds: 3600
      template:
        spec:
          restartPolicy: Never
          containers:
            - name: backup
              image: images.example/vault-backup:1
              command: [node, backup.mjs]
              envFrom:
                - secretRef: { name: vault-backup }
              resources:
                limits: { memory: 256Mi }
              securityContext:
                runAsUser: 1000
                readOnlyRootFilesystem: true
                allowPrivilegeEscalation: false
