# Replaces the application's file, whose import would run before the container starts.
accounts:
  max-amount: 500
