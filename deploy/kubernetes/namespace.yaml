apiVersion: v1
kind: Namespace
metadata:
  name: funes
  labels:
    pod-security.kubernetes.io/enforce: restricted
  # Deleting the namespace deletes the data.
  annotations:
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
    kustomize.toolkit.fluxcd.io/prune: disabled
