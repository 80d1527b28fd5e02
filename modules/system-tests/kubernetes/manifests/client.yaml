# The pod from which the test writes and reads, as an application would. The image has curl and a Java runtime.
apiVersion: v1
kind: Pod
metadata:
  name: client
  labels:
    varve-client: "true"
spec:
  terminationGracePeriodSeconds: 1
  securityContext:
    runAsNonRoot: true
    seccompProfile: {type: RuntimeDefault}
  containers:
    - name: client
      image: IMAGE
      command: [sleep, infinity]
      resources:
        requests: {cpu: 200m}
      securityContext:
        allowPrivilegeEscalation: false
        capabilities: {drop: [ALL]}
      volumeMounts:
        - {name: secrets, mountPath: /secrets}
  volumes:
    - name: secrets
      projected:
        sources:
          - secret: {name: varve-token-app, items: [{key: token, path: app}]}
          - secret: {name: varve-token-admin, items: [{key: token, path: admin}]}
          - secret: {name: varve-certificate, items: [{key: ca.crt, path: ca.crt}]}
