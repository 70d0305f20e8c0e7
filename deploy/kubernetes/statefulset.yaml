apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: funes
  labels:
    app.kubernetes.io/name: funes
spec:
  serviceName: funes-nodes
  replicas: 3
  # No node is ready without a quorum, so the pods must start together. Updates still take turns.
  podManagementPolicy: Parallel
  updateStrategy:
    type: RollingUpdate
  selector:
    matchLabels:
      app.kubernetes.io/name: funes
  template:
    metadata:
      labels:
        app.kubernetes.io/name: funes
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 75
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: funes
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: funes
      containers:
        - name: funes
          image: funes
          args:
            - server
            - --config=/etc/funes/cluster.yaml
            - --node-host=$(POD_NAME).funes-nodes.$(POD_NAMESPACE).svc
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef: {fieldPath: metadata.namespace}
            - {name: FUNES_LOG_FORMAT, value: json}
          # The credentials of an object store.
          envFrom:
            - secretRef: {name: funes-s3, optional: true}
          ports:
            - {name: grpc, containerPort: 7070}
            - {name: raft, containerPort: 7080}
            - {name: entries, containerPort: 7081}
            - {name: http, containerPort: 7090}
            - {name: kafka, containerPort: 9092}
            - {name: amqp, containerPort: 5672}
            - {name: aws, containerPort: 9324}
            - {name: mqtt, containerPort: 1883}
            - {name: stomp, containerPort: 61613}
          # The heap is 40% of the memory limit. A CPU limit would pause the node and cause elections.
          resources:
            requests: {cpu: "1", memory: 4Gi}
            limits: {memory: 4Gi}
          # Allows 15 minutes for recovery after a crash.
          startupProbe:
            httpGet: {path: /healthz, port: http, scheme: HTTPS}
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 180
          livenessProbe:
            httpGet: {path: /healthz, port: http, scheme: HTTPS}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /readyz, port: http, scheme: HTTPS}
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 2
          # Lets the service stop sending new connections, and leadership return to the pod that
          # restarted before. Some Kubernetes releases ignore minReadySeconds for parallel pods.
          # On the SIGTERM that follows, the node transfers leadership before it closes connections.
          lifecycle:
            preStop:
              exec:
                command: [sleep, "20"]
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - {name: data, mountPath: /var/lib/funes}
            - {name: config, mountPath: /etc/funes/cluster.yaml, subPath: cluster.yaml, readOnly: true}
            - {name: tls, mountPath: /etc/funes/security, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: config
          configMap: {name: funes-config}
        # 288 is the mode 0440. A node rejects a key that every user can read.
        - name: tls
          secret: {secretName: funes-tls, defaultMode: 288}
        - name: tmp
          emptyDir: {sizeLimit: 256Mi}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 100Gi}
