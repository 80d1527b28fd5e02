# For a service under "soak --compress": each time is a 24th of its default, so an hour has the maintenance of a day.
varve:
  flush:
    interval: 2500ms
    min-bytes: 0B
  prune:
    interval: 2500ms
    keep-age: 12500ms
  log:
    keep-age: 150s
    # The log is trimmed by whole files, so they are smaller too.
    segment-bytes: 2MB
  page:
    lease: 2500ms
  idempotency:
    keep-requests: 1h
    keep-transactions: 150s
