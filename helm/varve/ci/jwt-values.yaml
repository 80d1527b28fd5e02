# Tokens that an OAuth 2 server has signed. There is no Secret of ours; those who call the service have one each.
security:
  mode: jwt
  jwt:
    issuerUri: https://login.example.com:8443/realms/store
    audiences:
      - varve
    algorithms:
      - ES256
    groupsClaim: realm_access.roles
    clientId: varve-console
  grants:
    pay:
      groups: [payments]
      roles: [writer]
      prefixes: [pay/, shared/]
      writePrefixes: [pay/]
  secretPrefixes: [pay/secrets/]
  testTokenSecret:
    name: varve-client
metrics:
  serviceMonitor:
    enabled: true
    tokenSecret:
      name: varve-client
      key: prometheus
networkPolicy:
  enabled: true
  issuer:
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: login
