---
apiVersion: v1
kind: PersistentVolume
metadata:
  name: volume-NUMBER
spec:
  storageClassName: standard
  capacity: {storage: 500Gi}
  accessModes: [ReadWriteOnce]
  # Not hostPath, to which the kubelet does not apply fsGroup.
  local: {path: /var/lib/volumes/NUMBER}
  nodeAffinity:
    required:
      nodeSelectorTerms:
        - matchExpressions:
            - {key: kubernetes.io/hostname, operator: In, values: [node]}
