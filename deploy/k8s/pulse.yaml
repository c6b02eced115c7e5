# Three pulses in one Raft group. `replicas` and BACKBEAT_RAFT_PEERS must agree.
apiVersion: v1
kind: Service
metadata: { name: pulse, namespace: backbeat }
spec:
  selector: { app.kubernetes.io/name: pulse }
  ports: [{ name: admin, port: 8081, targetPort: admin }]
---
apiVersion: v1
kind: Service
metadata: { name: pulse-raft, namespace: backbeat }
spec:
  clusterIP: None
  # A pulse is ready only with a quorum, so its peers must find it before.
  publishNotReadyAddresses: true
  selector: { app.kubernetes.io/name: pulse }
  ports: [{ name: raft, port: 7420, targetPort: raft }]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: pulse, namespace: backbeat }
spec:
  maxUnavailable: 1
  selector: { matchLabels: { app.kubernetes.io/name: pulse } }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: pulse, namespace: backbeat }
spec:
  serviceName: pulse-raft
  replicas: 3
  # The first pulse cannot become ready alone.
  podManagementPolicy: Parallel
  # During an update, DNS may give the old address of a pod for 30 s.
  minReadySeconds: 30
  selector: { matchLabels: { app.kubernetes.io/name: pulse } }
  template:
    metadata: { labels: { app.kubernetes.io/name: pulse } }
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
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector: { matchLabels: { app.kubernetes.io/name: pulse } }
      containers:
        - name: pulse
          image: backbeat-pulse:v1.0.0
          env:
            - { name: NATS_URL, value: 'nats://backbeat-nats:4222' }
            - { name: NATS_USER, value: pulse }
            - name: NATS_PASSWORD
              valueFrom: { secretKeyRef: { name: backbeat, key: nats-pulse } }
            - { name: BACKBEAT_CLUSTER, value: chorus-production }
            - { name: WHOOSH_SERVER_SHUTDOWN_TIMEOUT, value: 15s }
            - { name: WHOOSH_OPENTELEMETRY_ENABLED, value: 'false' }
            # The first tempo. Later, only POST /api/v1/tempo changes it.
            - { name: BACKBEAT_BPM, value: '2' }
            - name: BACKBEAT_NODE
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - { name: BACKBEAT_DATA_DIR, value: /data/raft }
            - { name: BACKBEAT_RAFT_BIND, value: ':7420' }
            - name: BACKBEAT_RAFT_PEERS
              value: pulse-0@pulse-0.pulse-raft:7420,pulse-1@pulse-1.pulse-raft:7420,pulse-2@pulse-2.pulse-raft:7420
            - name: BACKBEAT_RAFT_SECRET
              valueFrom: { secretKeyRef: { name: backbeat, key: raft-secret } }
            - name: BACKBEAT_ADMIN_TOKEN
              valueFrom: { secretKeyRef: { name: backbeat, key: admin-token } }
            - name: WHOOSH_CALL_SECRET
              valueFrom: { secretKeyRef: { name: backbeat, key: call-secret } }
          ports: [{ name: admin, containerPort: 8081 }, { name: raft, containerPort: 7420 }]
          volumeMounts: [{ name: data, mountPath: /data }]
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
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        resources: { requests: { storage: 1Gi } }
