#!/usr/bin/env bash
# Jobs with leases: a worker leases a job for two seconds. If the job is not done by then, another worker can take it.
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"

# take WORKER: leases the first job that has no lease, and prints the job's name and the revision of the lease.
take() {
  local job response
  for job in $(call GET '/v1/entries?prefix=lease-demo/jobs/&keysOnly=true' | grep -o 'job-[0-9]*'); do
    response="$(call POST /v1/txn "{\"compare\":[{\"key\":\"lease-demo/jobs/$job\",\"exists\":true},
      {\"key\":\"lease-demo/leases/$job\",\"exists\":false}],\"success\":[
      {\"put\":{\"key\":\"lease-demo/leases/$job\",\"value\":\"$1\",\"ttl\":\"PT2S\"}}]}")"
    grep -q '"succeeded":true' <<<"$response" && echo "$job $(field durableRevision <<<"$response")" && return
  done
  return 1
}

# finish JOB REVISION: removes a finished job from the queue. Fails if the lease with that revision has expired.
finish() {
  call POST /v1/txn "{\"compare\":[{\"key\":\"lease-demo/leases/$1\",\"revision\":{\"eq\":$2}}],\"success\":[
    {\"delete\":{\"key\":\"lease-demo/jobs/$1\"}},{\"delete\":{\"key\":\"lease-demo/leases/$1\"}}]}" |
    grep -q '"succeeded":true'
}

call DELETE '/v1/entries?prefix=lease-demo/'
for job in job-1 job-2; do
  call PUT "/v1/kv/lease-demo/jobs/$job" '"paint"'
done

lost="$(take one)" && echo "one takes ${lost% *}, and its machine dies"
for _ in 1 2; do
  until taken="$(take two)"; do sleep 0.2; done
  # shellcheck disable=SC2086 # the variable holds two arguments: the job and the revision
  finish $taken && echo "two has done ${taken% *}"
done
# shellcheck disable=SC2086
finish $lost || echo "one comes back too late with ${lost% *}"
