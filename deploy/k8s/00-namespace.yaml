# kubectl applies the files in the order of their names, and the namespace must be first.
apiVersion: v1
kind: Namespace
metadata:
  name: backbeat
  labels:
    pod-security.kubernetes.io/enforce: restricted
    pod-security.kubernetes.io/warn: restricted
