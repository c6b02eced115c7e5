# One NATS server with JetStream. nats-config.yaml has its users.
apiVersion: v1
kind: Service
metadata: { name: backbeat-nats, namespace: backbeat }
spec:
  selector: { app.kubernetes.io/name: nats }
  ports: [{ name: client, port: 4222, targetPort: client }]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: nats, namespace: backbeat }
spec:
  serviceName: backbeat-nats
  replicas: 1
  # With the default policy, an update never replaces a pod that cannot start.
  podManagementPolicy: Parallel
  selector: { matchLabels: { app.kubernetes.io/name: nats } }
  template:
    metadata: { labels: { app.kubernetes.io/name: nats } }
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
        - name: nats
          image: nats:2.15-alpine
          command: [nats-server]
          args: [--config, /config/nats-server.conf, --store_dir, /data, --http_port, '8222']
          env:
            - name: NATS_PASSWORD_PULSE
              valueFrom: { secretKeyRef: { name: backbeat, key: nats-pulse } }
            - name: NATS_PASSWORD_REVERB
              valueFrom: { secretKeyRef: { name: backbeat, key: nats-reverb } }
            - name: NATS_PASSWORD_SETUP
              valueFrom: { secretKeyRef: { name: backbeat, key: nats-setup } }
            - name: NATS_PASSWORD_OPERATOR
              valueFrom: { secretKeyRef: { name: backbeat, key: nats-operator } }
            - name: NATS_PASSWORD_AGENT_SIM
              valueFrom: { secretKeyRef: { name: backbeat, key: nats-agent-sim } }
            - { name: GOMEMLIMIT, value: 400MiB }
          ports: [{ name: client, containerPort: 4222 }, { name: monitor, containerPort: 8222 }]
          volumeMounts: [{ name: data, mountPath: /data }, { name: config, mountPath: /config }]
          startupProbe:
            httpGet: { path: '/healthz?js-enabled-only=true', port: monitor }
            periodSeconds: 2
            failureThreshold: 90
          livenessProbe:
            httpGet: { path: '/healthz?js-enabled-only=true', port: monitor }
            timeoutSeconds: 5
          readinessProbe:
            httpGet: { path: /healthz, port: monitor }
            periodSeconds: 5
            timeoutSeconds: 5
          resources:
            requests: { cpu: 100m, memory: 128Mi }
            limits: { cpu: '1', memory: 512Mi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
      volumes: [{ name: config, configMap: { name: nats } }]
  # The streams reserve 1 GiB, and NATS offers only a part of the space that is free at its start.
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        resources: { requests: { storage: 5Gi } }
