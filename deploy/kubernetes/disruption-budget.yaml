# Writes need two of three replicas. A node counts as available once it has caught up.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: funes
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: funes
