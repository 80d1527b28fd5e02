#!/usr/bin/env bash
# A job queue: two workers each take one job at a time, and wait on a watch while the queue is empty.
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"

# take JOB WORKER: moves a job from the queue to the list of taken jobs, so the job survives if the worker dies.
# Fails if another worker has already taken the job.
take() {
  call POST /v1/txn "{\"compare\":[{\"key\":\"jobs-demo/queue/$1\",\"exists\":true}],\"success\":[
    {\"delete\":{\"key\":\"jobs-demo/queue/$1\"}},
    {\"put\":{\"key\":\"jobs-demo/taken/$1\",\"value\":\"$2\"}}]}" | grep -q '"succeeded":true'
}

# await_change REVISION: waits until a commit after the given revision changes the queue.
await_change() {
  local event
  while read -r event && [[ "$event" != *'"changes"'* ]]; do :; done \
    < <(curl -sN "$VARVE_URL/v1/watch?prefix=jobs-demo/queue/&after=$1&values=false&progress=PT1S")
}

# work WORKER: processes jobs until the worker takes a stop job.
work() {
  local first job=""
  until [[ "$job" == stop-* ]]; do
    first="$(call GET '/v1/entries?prefix=jobs-demo/queue/&limit=1&keysOnly=true')"
    job="$(field key <<<"$first")"
    job="${job#jobs-demo/queue/}"
    if [[ -z "$job" ]]; then
      echo "$1 finds no job and sleeps"
      await_change "$(field revision <<<"$first")"
    elif take "$job" "$1"; then
      echo "$1 does $job"
      sleep 0.2
    else
      job="" # another worker was faster
    fi
  done
}

say "Two workers, and no jobs yet"
work "worker 1" &
work "worker 2" &
sleep 1

say "Six jobs, and one for each worker that tells it to stop"
operations=""
for job in job-{1..6} stop-{1..2}; do
  operations+="${operations:+,}{\"put\":{\"key\":\"jobs-demo/queue/$job\",\"value\":\"\"}}"
done
call POST /v1/batch "{\"operations\":[$operations]}"
wait

say "What is left in the queue, and who took which job"
call GET '/v1/entries?prefix=jobs-demo/queue/'
call GET '/v1/entries?prefix=jobs-demo/taken/' | grep -o '"key":"[^"]*","value":"[^"]*"'
