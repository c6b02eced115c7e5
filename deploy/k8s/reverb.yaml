# Reverb keeps its state and the BarReports in NATS. It needs no volume and no PostgreSQL.
apiVersion: v1
kind: Service
metadata: { name: reverb, namespace: backbeat }
spec:
  selector: { app.kubernetes.io/name: reverb }
  ports: [{ name: admin, port: 8082, targetPort: admin }]
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: reverb, namespace: backbeat }
spec:
  replicas: 1
  selector: { matchLabels: { app.kubernetes.io/name: reverb } }
  template:
    metadata: { labels: { app.kubernetes.io/name: reverb } }
    spec:
      automountServiceAccountToken: false
      # Otherwise each Service adds variables such as NATS_PORT=tcp://…, which look like settings.
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        seccompProfile: { type: RuntimeDefault }
      initContainers:
        # Creates or updates the streams. Unlike a Job, it runs again for each new version.
        - name: setup
          image: whoosh-setup:v1.0.0
          env:
            - { name: NATS_URL, value: 'nats://backbeat-nats:4222' }
            - { name: NATS_USER, value: setup }
            - name: NATS_PASSWORD
              valueFrom: { secretKeyRef: { name: backbeat, key: nats-setup } }
          resources:
            requests: { cpu: 100m, memory: 128Mi }
            limits: { cpu: '1', memory: 512Mi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
      containers:
        - name: reverb
          image: backbeat-reverb:v1.0.0
          env:
            - { name: NATS_URL, value: 'nats://backbeat-nats:4222' }
            - { name: NATS_USER, value: reverb }
            - name: NATS_PASSWORD
              valueFrom: { secretKeyRef: { name: backbeat, key: nats-reverb } }
            - { name: BACKBEAT_CLUSTER, value: chorus-production }
            - { name: WHOOSH_SERVER_SHUTDOWN_TIMEOUT, value: 15s }
            - { name: WHOOSH_OPENTELEMETRY_ENABLED, value: 'false' }
            - name: WHOOSH_CALL_SECRET
              valueFrom: { secretKeyRef: { name: backbeat, key: call-secret } }
          ports: [{ name: admin, containerPort: 8082 }]
          startupProbe:
            httpGet: { path: /health, port: admin }
            periodSeconds: 2
            failureThreshold: 90
          livenessProbe:
            httpGet: { path: /health, port: admin }
            timeoutSeconds: 5
          readinessProbe:
            httpGet: { path: /ready, port: admin }
            periodSeconds: 5
            timeoutSeconds: 5
          resources:
            requests: { cpu: 100m, memory: 192Mi }
            limits: { cpu: '1', memory: 512Mi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
