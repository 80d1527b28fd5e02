# Replaces the application's file, whose import would run before the test server starts.
accounts:
  max-amount: 500
