# A patch that fills the volumes of a new cluster from a backup; see README.md.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: funes
spec:
  template:
    spec:
      initContainers:
        - name: restore
          image: funes
          # The pod funes-0 runs node 1.
          command:
            - sh
            - -c
            - exec funes restore "$BACKUP" --config /etc/funes/cluster.yaml --node $((${POD_NAME##*-} + 1))
          env:
            - {name: BACKUP, value: ID-OF-THE-BACKUP}
            - name: POD_NAME
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
          envFrom:
            - secretRef: {name: funes-s3, optional: true}
          resources:
            requests: {cpu: "1", memory: 4Gi}
            limits: {memory: 4Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - {name: data, mountPath: /var/lib/funes}
            - {name: config, mountPath: /etc/funes/cluster.yaml, subPath: cluster.yaml, readOnly: true}
            - {name: tmp, mountPath: /tmp}
