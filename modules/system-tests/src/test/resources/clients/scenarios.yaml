# What every client must do. ClientScenariosIT runs each scenario through a proxy that drops, delays and repeats requests.
#
# A step has a `call` with its arguments, and expects a `result` or an `error`. `as` names the result, which later steps use
# as $NAME. `~` stands for a prefix that belongs to one run. With `direct`, a Java client makes the call without the proxy.
# With `eventually`, the call is repeated until it has the result.

keysAndValues:
  - {call: get, key: ~a, result: null}
  - {call: put, key: ~a, value: one}
  - {call: put, key: "~b/../ ;%?#ü", value: "\uFEFFtwo\u2028\u0085\n😀"}
  - {call: put, key: ~c, value: ""}
  - {call: get, key: "~b/../ ;%?#ü", result: "\uFEFFtwo\u2028\u0085\n😀"}
  - {call: get, key: "~b/../ ;%?#ü", direct: true, result: "\uFEFFtwo\u2028\u0085\n😀"}
  - {call: get, key: ~c, result: ""}
  - {call: scan, prefix: "~", result: [~a, "~b/../ ;%?#ü", ~c]}
  - {call: scan, prefix: "~", reverse: true, result: [~c, "~b/../ ;%?#ü", ~a]}
  - {call: delete, key: ~a, result: true}
  - {call: delete, key: ~a, result: false}

writesAreAppliedOnce:
  - {call: add, key: ~sum, delta: "1", times: 40, result: "40"}
  - {call: increment, key: ~sum, workers: 4, times: 5}
  - {call: get, key: ~sum, direct: true, result: "60"}

longRangesHavePages:
  - {call: fill, prefix: ~many/, count: 2100, direct: true}
  - {call: count, prefix: ~many/, result: 2100}
  - {call: countInTransaction, prefix: ~many/, result: 2101}

conditions:
  - {call: putIfAbsent, key: ~k, value: first, result: true}
  - {call: putIfAbsent, key: ~k, value: second, result: false}
  - {call: get, key: ~k, result: first}
  - {call: add, key: ~k, delta: "1", times: 1, error: NOT_A_NUMBER}

largeIntegersStayExact:
  - {call: add, key: ~n, delta: "9007199254740993", times: 3, result: "27021597764222979"}
  - {call: put, key: ~doc, value: '{"id":9007199254740993,"visits":1}'}
  - {call: visit, key: ~doc}
  - {call: get, key: ~doc, direct: true, result: '{"id":9007199254740993,"visits":2}'}

failedWorkWritesNothing:
  - {call: throwInTransaction, key: ~k, error: APPLICATION}
  - {call: writeBesideTransaction, key: ~k, error: MISUSE}
  - {call: get, key: ~k, direct: true, result: null}

pastAndRevert:
  - {call: put, key: ~a, value: good, as: good}
  - {call: put, key: ~a, value: bad}
  - {call: put, key: ~b, value: extra, as: extra}
  - {call: get, key: ~a, at: $good, result: good}
  - {call: diff, prefix: "~", since: $good, result: [[~a, good, bad], [~b, null, extra]]}
  - {call: undo, revision: $extra, result: 1}
  - {call: revert, prefix: "~", to: $good, result: 1}
  - {call: history, key: ~a, result: [good, bad, good]}
  - {call: history, key: ~b, result: [null, extra]}
  - {call: undo, revision: $extra, error: PRECONDITION_FAILED}

watchResumes:
  - {call: put, key: ~start, value: "", as: start}
  - {call: add, key: ~n, delta: "1", times: 12, direct: true}
  - {call: put, key: ~line, value: "a\u2028b", direct: true}
  - {call: delete, key: ~n, direct: true}
  - {call: watch, prefix: "~", after: $start, commits: 14, result: ["1", "2", "3", "4", "5", "6", "7", "8", "9", "10", "11", "12", "a\u2028b", null]}

locksExcludeAndFence:
  - {call: lock, name: ~lock, direct: true, waitMs: 0, result: true}
  - {call: lock, name: ~lock, waitMs: 3000, result: false}
  - {call: unlock, direct: true}
  - {call: lock, name: ~lock, waitMs: 60000, result: true}
  - {call: lock, name: ~lock, direct: true, waitMs: 0, result: false}
  - {call: putFenced, key: ~k, value: held, result: true}
  - {call: revoke, name: ~lock, direct: true}
  - {call: putFenced, key: ~k, value: lost, result: false}
  - {call: isHeld, eventually: true, result: false}
  - {call: unlock}
  - {call: get, key: ~k, direct: true, result: held}

jobsAreAppliedOnce:
  - {call: enqueue, queue: ~jobs, value: reject, times: 1}
  - {call: enqueue, queue: ~jobs, value: fail once, times: 1}
  - {call: enqueue, queue: ~jobs, value: work, times: 15}
  - {call: startWorker, queue: ~jobs, counter: ~done}
  - {call: queue, queue: ~jobs, direct: true, eventually: true, result: {jobs: 0, dead: 1}}
  - {call: stopWorker}
  - {call: get, key: ~done, direct: true, result: "16"}

# The Java client has these calls in other shapes, and does not retry a bulk load.
aLedgerHasStatements:
  - {except: JAVA}
  - {call: append, prefix: ~lines/, value: first}
  - {call: append, prefix: ~lines/, value: second}
  - {call: append, prefix: ~lines/, value: third}
  - {call: newest, prefix: ~lines/, limit: 2, result: [[third, second], [third, second]]}
  - {call: countKeys, prefix: ~lines/, result: [3, 3]}
  - {call: snapshot, prefix: ~lines/, result: [[first, second, third], [later]]}
  - {call: load, prefix: ~many/, count: 2100, result: 2100}
  - {call: history, key: ~many/2099, result: ["2099"]}
  - {call: oldestOfNewest, prefix: ~many/, limit: 1500, result: ["600", "600"]}
  - {call: deleteRange, prefix: ~many/}
  - {call: countKeys, prefix: "~", result: [4, 4]}
  - {call: payIn, key: ~total, delta: "9007199254740993"}
  - {call: payIn, key: ~total, delta: "-1"}
  - {call: get, key: ~total, direct: true, result: "9007199254740992"}
  - {call: payIn, key: ~total, delta: "9223372036854775807", error: NOT_A_NUMBER}

# In Java, the Spring Boot starter has live configuration.
configurationReportsBack:
  - {except: JAVA}
  - {call: configure, prefix: "~", error: REJECTED}
  - {call: put, key: ~limit, value: "5", direct: true}
  - {call: configure, prefix: "~", result: 5}
  - {call: put, key: ~limit, value: "7", direct: true}
  - {call: limit, eventually: true, result: 7}
  - {call: put, key: ~limit, value: "0", direct: true}
  - {call: reports, prefix: "~", direct: true, eventually: true, result: ["REJECTED The limit must be positive."]}
  - {call: delete, key: ~limit, direct: true}
  - {call: reports, prefix: "~", direct: true, eventually: true, result: ["REJECTED The prefix has no keys."]}
  - {call: limit, result: 7}
  - {call: put, key: ~limit, value: "9", direct: true}
  - {call: reports, prefix: "~", direct: true, eventually: true, result: [APPLIED]}
  - {call: limit, result: 9}
