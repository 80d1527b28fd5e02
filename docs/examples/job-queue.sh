#!/usr/bin/env bash
# A job queue: a worker commits the result of each job with its acknowledgment, and takes over the job of a dead worker.
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"

# finish CLAIM WORKER: acknowledges a job and writes its result. Commits nothing if the claim has ended.
finish() {
  call POST /v1/txn "{\"success\":[
    {\"acknowledge\":{\"queue\":\"jobs-demo\",\"receipt\":\"$(field receipt <<<"$1")\"}},
    {\"put\":{\"key\":\"jobs-demo/$(field value <<<"$1")\",\"value\":\"$2\"}}]}"
}

say "Three jobs"
for job in job-{1..3}; do
  call POST /v1/queues/add "{\"queue\":\"jobs-demo\",\"value\":\"$job\"}"
done

say "Worker 1 claims a job and stalls, so worker 2 does all three"
stalled="$(call POST /v1/queues/claim '{"queue":"jobs-demo","lease":"PT1S"}')"
for _ in 1 2 3; do
  finish "$(call POST /v1/queues/claim '{"queue":"jobs-demo","maxWait":"PT20S"}')" "worker 2"
done

say "Worker 1 comes back too late"
finish "$stalled" "worker 1" || true
call GET '/v1/entries?prefix=jobs-demo/' | grep -o '"key":"[^"]*","value":"[^"]*"'
