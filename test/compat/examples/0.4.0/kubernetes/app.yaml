apiVersion: v1
kind: ServiceAccount
metadata: { name: app, namespace: shop }
automountServiceAccountToken: false
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: app, namespace: shop }
spec:
  replicas: 2
  selector:
    matchLabels: { app: app }
  template:
    metadata:
      labels: { app: app }
    spec:
      serviceAccountName: app
      securityContext:
        runAsNonRoot: true
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: app
          image: images.example/shop/app:1
          ports:
            - { name: http, containerPort: 8080 }
          env:
            - { name: VAULT_ADDR, value: "https://vault.vault.svc:8200" }
            - { name: VAULT_CACERT, value: /run/vault/ca.crt }
            - { name: TOKEN_FILE, value: /run/vault/token }
          volumeMounts:
            - { name: vault, mountPath: /run/vault, readOnly: true }
          # The port opens after the login, which waits up to 30 seconds for the server.
          startupProbe:
            httpGet: { path: /healthz, port: http }
            periodSeconds: 2
            failureThreshold: 30
          livenessProbe:
            httpGet: { path: /healthz, port: http }
          readinessProbe:
            httpGet: { path: /readyz, port: http }
          # Requests still arrive for a moment after the pod has left the service.
          lifecycle:
            preStop:
              sleep: { seconds: 5 }
          resources:
            requests: { cpu: 50m, memory: 128Mi }
            limits: { memory: 256Mi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
      volumes:
        - name: vault
          projected:
            sources:
              # With this audience, the token is of no use at the Kubernetes API.
              - serviceAccountToken: { path: token, audience: vault, expirationSeconds: 600 }
              - configMap: { name: vault-ca }
---
apiVersion: v1
kind: Service
metadata: { name: app, namespace: shop }
spec:
  selector: { app: app }
  ports:
    - { port: 80, targetPort: http }
