# A Secret with hashes of tokens.
security:
  existingSecret: varve-tokens
