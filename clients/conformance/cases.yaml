# The cases that every client must pass. README.md describes the format.

# Transactions and queries

- name: transaction reports counts, returned rows and generated keys
  steps:
    - transact:
        - ["INSERT INTO $table (id, name) VALUES (?, ?), (?, ?)", [1, a, 2, b]]
        - ["UPDATE $table SET n = 7 WHERE id = ? RETURNING name, n", [2]]
      expect: {rows_affected: [2, 1], returned: [{name: b, n: 7}], node: $a, replayed: false}
    - transact: ["INSERT INTO $table (name) VALUES ('c')"]
      save: {key: generated}
    - query: ["SELECT name FROM $table WHERE id = ?", [$key]]
      expect: {rows: [{name: c}]}

- name: values survive unchanged
  steps:
    - transact:
        - - INSERT INTO $table (id, value) VALUES (1, ?), (2, ?), (3, ?), (4, ?), (5, ?), (6, ?), (7, ?), (8, ?), (9, ?), (10, ?), (11, ?)
          - [null, 9223372036854775807, -9223372036854775808, 9007199254740993, 0.1, 1.0e+300, -.inf,
             !!binary AP8KDQ==, !!binary "", "", "ü😀\u2028\x85\n\"\\ {\"$$int\":\"1\"}"]
    - query: SELECT value, typeof(value) AS type FROM $table ORDER BY id
      expect:
        rows:
          - {value: null, type: "null"}
          - {value: 9223372036854775807, type: integer}
          - {value: -9223372036854775808, type: integer}
          - {value: 9007199254740993, type: integer}
          - {value: 0.1, type: real}
          - {value: 1.0e+300, type: real}
          - {value: -.inf, type: real}
          - {value: !!binary AP8KDQ==, type: blob}
          - {value: !!binary "", type: blob}
          - {value: "", type: text}
          - {value: "ü😀\u2028\x85\n\"\\ {\"$$int\":\"1\"}", type: text}
    - transact: ["DELETE FROM $table WHERE id = 2 RETURNING value, x'01' AS bytes"]
      expect: {returned: [{value: 9223372036854775807, bytes: !!binary AQ==}]}

- name: whole REAL stays REAL
  except: [typescript] # JavaScript does not distinguish 1.0 from 1.
  steps:
    - query: ["SELECT ?1 AS value, typeof(?1) AS type", [1.0]]
      expect: {rows: [{value: 1.0, type: real}]}

- name: named parameters need no prefix
  except: [java] # Its statements have only positional parameters.
  steps:
    - query: ["SELECT :a AS a, @b AS b", {a: 1, "@b": two}]
      expect: {rows: [{a: 1, b: two}]}

- name: NaN is rejected
  steps:
    - query: ["SELECT ?", [.nan]]
      expect: {error: invalid_argument}

- name: column does not hide another of the same name
  except: [go, java] # Their rows are lists.
  steps:
    - query: SELECT 1 AS a, 2 AS a
      expect: {error: duplicate_column}

- name: characters that span network reads are decoded
  steps:
    - query: SELECT replace(hex(zeroblob(100000)), '0', '€') AS text
      save: {text: rows.0.text}
    - query: ["SELECT length(?1) AS length, replace(?1, '€', '') AS rest", [$text]]
      expect: {rows: [{length: 200000, rest: ""}]}

- name: rows are streamed, and a query can be abandoned
  steps:
    - query: WITH RECURSIVE c(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM c) SELECT n FROM c
      limit: 2
      expect: {rows: [{n: 1}, {n: 2}]}
    - query: SELECT value AS n FROM generate_series(1, 2)
      limit: 1
      expect: {rows: [{n: 1}]}
    - query: SELECT 3 AS n
      expect: {rows: [{n: 3}]}

# Errors

- name: constraint violation rolls back and names its statement
  steps:
    - transact: ["INSERT INTO $table (id) VALUES (1)", "INSERT INTO $table (id) VALUES (1)"]
      expect: {error: unique_violation, class: ConstraintError, status: 409, statement: 1, committed: false}
    - query: SELECT id FROM $table
      expect: {rows: []}

- name: invalid SQL is rejected by every call
  steps:
    - transact: [INSERT INTO missing VALUES (1)]
      expect: {error: invalid_sql, status: 400, statement: 0}
    - query: SELEC 1
      expect: {error: invalid_sql, status: 400}
    - live: SELECT * FROM missing
      expect: {error: invalid_sql, status: 400}

- name: error after the first rows fails the query
  steps:
    - query: SELECT abs(-9223372036854765808 - value) FROM generate_series(1, 10000)
      expect: {error: $any, status: 200}

- name: truncated result fails the query
  connect: {nodes: [$proxy]}
  steps:
    - proxy: {truncate_after: 2000}
    - query: SELECT value FROM generate_series(1, 10000)
      expect: {error: connection_failed}

- name: invalid settings are rejected
  steps:
    - connect: {nodes: []}
      expect: {error: invalid_argument}
    - connect: {nodes: ["localhost:8080"]}
      expect: {error: invalid_argument}
    - connect: {nodes: [$b], ca_file: $not_a_ca}
      expect: {error: invalid_argument}
    - connect: {nodes: [$a]}
    - transact: [DELETE FROM $table]
      key: "line\nbreak"
      expect: {error: invalid_argument}

# Authentication and TLS

- name: missing token is rejected
  connect: {nodes: [$a], token: null}
  steps:
    - query: SELECT 1
      expect: {error: unauthenticated, status: 401}

- name: private CA is trusted
  connect: {nodes: [$b], ca_file: $ca_with_bom}
  steps:
    - transact: ["INSERT INTO $table (id) VALUES (1)"]
      replicas: all
    - query: SELECT id FROM $table
      expect: {rows: [{id: 1}]}

- name: certificate of an unknown CA or another host is rejected
  connect: {nodes: [$b]}
  steps:
    - transact: [DELETE FROM $table]
      expect: {error: connection_failed, class: ConnectionFailedError}
    - connect: {nodes: [$b_by_other_name], ca_file: $ca}
    - query: SELECT 1
      expect: {error: connection_failed}

# Read-your-writes

- name: every call carries the position of the last write
  connect: {nodes: [$proxy]}
  steps:
    - transact: ["INSERT INTO $table (id) VALUES (1)"]
      save: {first: position}
    - query: SELECT 1
      sent: $first
    - transact: ["INSERT INTO $table (id) VALUES (2)"]
      sent: $first
      save: {second: position}
    - live: SELECT id FROM $table WHERE $unique
      sent: $second
    - positions: {}
      expect: {tokens: $second}

- name: exported positions let another client read the write at another node
  steps:
    - transact: ["INSERT INTO $table (id) VALUES (1)"]
    - positions: {}
      save: {exported: tokens}
    - connect: {nodes: [$b], ca_file: $ca}
    - positions: {add: $exported}
    - query: SELECT id FROM $table
      expect: {rows: [{id: 1}]}

- name: missing write fails requests until the positions are cleared
  connect: {nodes: [$a], timeout: 1}
  steps:
    - positions: {add: $future_position}
    - query: SELECT 1
      expect: {error: position_timeout, class: PositionTimeoutError, status: 504}
    - transact: ["INSERT INTO $table (id) VALUES (1)"]
      expect: {error: position_timeout, committed: false}
    - positions: {clear: true}
      expect: {tokens: ""}
    - connect: {nodes: [$a]}
    - query: SELECT id FROM $table
      expect: {rows: []}

- name: positions keep the highest count of the 64 latest origins
  steps:
    - positions: {add: "x.9007199254740993, y.1,x.9007199254740992"}
      expect: {tokens: "y.1,x.9007199254740993"}
    - positions: {add: "z.1,junk"}
      expect: {error: invalid_argument}
    - positions: {add: $positions_of_63_origins}
      expect: {tokens: "x.9007199254740993,$positions_of_63_origins"}

# Replication

- name: transaction waits for replicas
  steps:
    - transact: ["INSERT INTO $table (id) VALUES (1)"]
      replicas: 2
    - connect: {nodes: [$b], ca_file: $ca}
    - query: SELECT id FROM $table
      expect: {rows: [{id: 1}]}

- name: replication timeout reports the commit
  connect: {nodes: [$a], timeout: 5}
  steps:
    - transact: ["INSERT INTO $table (id) VALUES (1)"]
      replicas: 3
      expect: {error: replication_timeout, class: ReplicationTimeoutError, status: 504, committed: true}
    - positions: {}
      expect: {tokens: $any}

# Retries and failover

- name: unreachable node is skipped by every call
  steps:
    - connect: {nodes: [$down, $a]}
    - transact: ["INSERT INTO $table (id) VALUES (1)"]
      expect: {node: $a}
    - connect: {nodes: [$down, $a]}
    - query: SELECT id FROM $table
      expect: {rows: [{id: 1}]}
    - connect: {nodes: [$down, $a]}
    - live: SELECT id FROM $table WHERE $unique
      expect: {rows: [{id: 1}], node: $a}

- name: calls fail if no node is reachable
  connect: {nodes: [$down]}
  steps:
    - transact: [DELETE FROM $table]
      expect: {error: connection_failed, status: 0}
    - live: SELECT id FROM $table WHERE $unique
      expect: {error: connection_failed}

- name: unavailable node is skipped
  connect: {nodes: [$proxy, $a]}
  steps:
    - proxy: {respond: [503, '{"error":{"code":"unavailable","message":"shutting down"}}']}
    - transact: ["INSERT INTO $table (id) VALUES (1)"]
      expect: {node: $a}

- name: query whose response is lost runs at another node
  connect: {nodes: [$proxy, $a]}
  steps:
    - proxy: {lose_response: refuse}
    - query: SELECT 1 AS n
      expect: {rows: [{n: 1}]}

- name: transaction whose response is lost takes effect once
  connect: {nodes: [$proxy, $a]}
  steps:
    - proxy: {lose_response: recover}
    - transact: ["INSERT INTO $table (name) VALUES ('once') RETURNING name"]
      expect: {node: $proxy, replayed: true, returned: [{name: once}], position: $any}
    - query: SELECT name FROM $table
      expect: {rows: [{name: once}]}

- name: gateway error does not move a transaction to another node
  connect: {nodes: [$proxy, $a]}
  steps:
    - proxy: {respond: [502, <h1>Bad Gateway</h1>]}
    - transact: ["INSERT INTO $table (id) VALUES (1)"]
      expect: {node: $proxy}

- name: transaction with an unknown outcome stays at its node and can be repeated later
  connect: {nodes: [$down, $proxy, $a]}
  steps:
    - proxy: {lose_response: refuse}
    - transact: ["INSERT INTO $table (name) VALUES ('once')"]
      expect: {error: outcome_unknown, class: OutcomeUnknownError, node: $proxy}
      save: {key: key}
    - proxy: {accept: true}
    - transact: ["INSERT INTO $table (name) VALUES ('once')"]
      key: $key
      node: $proxy
      expect: {node: $proxy, replayed: true}
    - query: SELECT name FROM $table
      expect: {rows: [{name: once}]}

- name: caller's idempotency key belongs to one body and one node
  steps:
    - transact: ["INSERT INTO $table (id) VALUES (1)"]
      key: order of $table
      expect: {replayed: false}
    - transact: ["INSERT INTO $table (id) VALUES (1)"]
      key: order of $table
      expect: {replayed: true}
    - transact: ["INSERT INTO $table (id) VALUES (2)"]
      key: order of $table
      expect: {error: idempotency_key_reused, status: 422}
    - connect: {nodes: [$down, $a]}
    - transact: ["INSERT INTO $table (id) VALUES (1)"]
      key: order of $table
      expect: {error: connection_failed}

# Live results

- name: live result follows inserts, updates and deletes
  steps:
    - transact: ["INSERT INTO $table (id, value) VALUES (1, x'00ff'), (99, 0)"]
    - live: ["SELECT id, value FROM $table WHERE id < ?", [10]]
      expect: {events: [reset], rows: [{id: 1, value: !!binary AP8=}]}
    - write: INSERT INTO $table (id, value) VALUES (2, 9007199254740993)
    - await: [{id: 1, value: !!binary AP8=}, {id: 2, value: 9007199254740993}]
      expect: {events: [insert]}
    - write: UPDATE $table SET value = 'new' WHERE id = 1
    - await: [{id: 1, value: new}, {id: 2, value: 9007199254740993}]
      expect: {events: [update]}
    - write: DELETE FROM $table WHERE id = 2
    - await: [{id: 1, value: new}]
      expect: {events: [delete]}

- name: live result can be ended while it waits for an event
  connect: {nodes: [$a], heartbeat: 2}
  steps:
    - live: SELECT id FROM $table WHERE $unique
    - interrupt: true
      expect: {ended: true}

- name: live result resumes after a broken connection
  connect: {nodes: [$proxy]}
  steps:
    - live: SELECT id FROM $table WHERE $unique
    - write: INSERT INTO $table (id) VALUES (1)
    - await: [{id: 1}]
    - proxy: {cut: true}
    - write: INSERT INTO $table (id) VALUES (9007199254740993)
    - await: [{id: 1}, {id: 9007199254740993}]
      expect: {events: [disconnected, resumed, insert]}

- name: live result starts again if its changes have expired
  connect: {nodes: [$proxy]}
  steps:
    - write: INSERT INTO $table (id) VALUES (1)
    - live: SELECT id, n FROM $table
    - proxy: {cut: true, respond: [410, '{"error":{"code":"changes_expired","message":"expired"}}']}
    - write: UPDATE $table SET id = 2
    - await: [{id: 2, n: 0}]
      includes: [disconnected, reset]

- name: live result reconnects if its node is silent
  except: [java] # Its heartbeat interval is fixed; SubscriptionTest covers silence.
  connect: {nodes: [$proxy], heartbeat: 2}
  steps:
    - live: SELECT id FROM $table WHERE $unique
    - proxy: {stall: true}
    - write: INSERT INTO $table (id) VALUES (1)
    - await: [{id: 1}]
      includes: [disconnected]

- name: live result reconnects without waiting for a write that no node has
  connect: {nodes: [$proxy, $a]}
  steps:
    - live: SELECT name FROM $table
    - positions: {add: $future_position}
    - proxy: {cut: true, accept: false}
    - write: INSERT INTO $table (name) VALUES ('a')
    - await: [{name: a}]
      expect: {node: $a}

# This case is last, because node c stays down.
- name: live result fails over when its node is killed
  connect: {nodes: [$c, $b], ca_file: $ca}
  steps:
    - write: INSERT INTO $table (id) VALUES (1), (2)
    - live: SELECT id FROM $table WHERE $unique
      expect: {rows: [{id: 1}, {id: 2}], node: $c}
    - kill: c
    - write: UPDATE $table SET id = 3 WHERE id = 1
    - await: [{id: 2}, {id: 3}]
      includes: [disconnected, reset]
      expect: {node: $b}
    - transact: ["INSERT INTO $table (id) VALUES (4)"]
      expect: {node: $b}
    - await: [{id: 2}, {id: 3}, {id: 4}]
      expect: {events: [insert]}
