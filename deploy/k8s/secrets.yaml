# A Job creates the Secret `backbeat` with random values, unless it exists. The other pods wait for it.
apiVersion: v1
kind: ServiceAccount
metadata: { name: create-secret, namespace: backbeat }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: create-secret, namespace: backbeat }
rules: [{ apiGroups: [''], resources: [secrets], verbs: [create] }]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: create-secret, namespace: backbeat }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: create-secret }
subjects: [{ kind: ServiceAccount, name: create-secret, namespace: backbeat }]
---
apiVersion: v1
kind: ConfigMap
metadata: { name: create-secret, namespace: backbeat }
data:
  create-secret.mjs: |
    import { randomBytes } from 'node:crypto';
    import { readFileSync } from 'node:fs';

    const TIMEOUT_MS = 30_000;
    const users = ['pulse', 'reverb', 'setup', 'operator', 'agent-sim'];
    const keys = ['admin-token', 'raft-secret', 'call-secret', ...users.map((user) => `nats-${user}`)];
    // nats-server would read a value that begins with a digit as a number.
    const stringData = Object.fromEntries(keys.map((key) => [key, `s${randomBytes(32).toString('hex')}`]));

    const { KUBERNETES_SERVICE_HOST: host, KUBERNETES_SERVICE_PORT: port, ACCOUNT_DIR: account } = process.env;
    const read = (name) => readFileSync(`${account}/${name}`, 'utf8').trim();
    const server = `https://${host.includes(':') ? `[${host}]` : host}:${port}`;
    const response = await fetch(`${server}/api/v1/namespaces/${read('namespace')}/secrets`, {
      method: 'POST',
      headers: { authorization: `Bearer ${read('token')}`, 'content-type': 'application/json' },
      body: JSON.stringify({ metadata: { name: 'backbeat' }, stringData }),
      signal: AbortSignal.timeout(TIMEOUT_MS),
    });
    if (response.ok) console.log('The Secret backbeat is created.');
    else if (response.status === 409) console.log('The Secret backbeat exists and stays as it is.');
    else throw new Error(`The Secret backbeat is not created: ${response.status} ${await response.text()}`);
---
apiVersion: batch/v1
kind: Job
metadata: { name: create-secret, namespace: backbeat }
spec:
  ttlSecondsAfterFinished: 600
  template:
    spec:
      restartPolicy: OnFailure
      serviceAccountName: create-secret
      automountServiceAccountToken: true
      # Otherwise each Service adds variables such as NATS_PORT=tcp://…, which look like settings.
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: create-secret
          # Kubernetes refuses changes to a Job. This image stays the same when the version of BACKBEAT changes.
          image: node:26-bookworm-slim
          command: [node, /script/create-secret.mjs]
          env:
            - { name: ACCOUNT_DIR, value: /var/run/secrets/kubernetes.io/serviceaccount }
            - { name: NODE_EXTRA_CA_CERTS, value: /var/run/secrets/kubernetes.io/serviceaccount/ca.crt }
          volumeMounts: [{ name: script, mountPath: /script }]
          resources:
            requests: { cpu: 50m, memory: 64Mi }
            limits: { cpu: '1', memory: 256Mi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
      volumes: [{ name: script, configMap: { name: create-secret } }]
