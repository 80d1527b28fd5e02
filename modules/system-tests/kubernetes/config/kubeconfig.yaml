apiVersion: v1
kind: Config
current-context: lab
contexts:
  - name: lab
    context: {cluster: lab, user: admin}
clusters:
  - name: lab
    cluster: {server: "https://10.250.0.1:6443", certificate-authority: ca.crt}
users:
  - name: admin
    user: {client-certificate: admin.crt, client-key: admin.key}
