#!/usr/bin/env bash
# Jobs that come back: a worker takes a job for two seconds, and it is another's if it is not done by then.
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"

# take WORKER: takes the first job that no worker has, and prints its name and the revision of the lease.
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

# finish JOB REVISION: takes a job that is done out of the queue, unless its lease is over.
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
  # shellcheck disable=SC2086 # a name and a number
  finish $taken && echo "two has done ${taken% *}"
done
# shellcheck disable=SC2086
finish $lost || echo "one comes back too late with ${lost% *}"
