apiVersion: v1
kind: Namespace
metadata:
  name: funes
  labels:
    pod-security.kubernetes.io/enforce: restricted
