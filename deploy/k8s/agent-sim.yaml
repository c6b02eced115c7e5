# Simulated agents that send StatusClaims.
apiVersion: apps/v1
kind: Deployment
metadata: { name: agent-sim, namespace: backbeat }
spec:
  # Two pods would send claims for the same agents. For more agents, raise BACKBEAT_AGENTS.
  replicas: 1
  strategy: { type: Recreate }
  selector: { matchLabels: { app.kubernetes.io/name: agent-sim } }
  template:
    metadata: { labels: { app.kubernetes.io/name: agent-sim } }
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
      containers:
        - name: agent-sim
          image: backbeat-agent-sim:v1.0.0
          env:
            - { name: NATS_URL, value: 'nats://backbeat-nats:4222' }
            - { name: NATS_USER, value: agent-sim }
            - name: NATS_PASSWORD
              valueFrom: { secretKeyRef: { name: backbeat, key: nats-agent-sim } }
            - { name: BACKBEAT_CLUSTER, value: chorus-production }
            - { name: WHOOSH_SERVER_SHUTDOWN_TIMEOUT, value: 15s }
            - { name: WHOOSH_OPENTELEMETRY_ENABLED, value: 'false' }
            - { name: BACKBEAT_AGENTS, value: '10' }
          ports: [{ name: admin, containerPort: 8095 }]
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
            requests: { cpu: 50m, memory: 128Mi }
            limits: { cpu: '1', memory: 512Mi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
