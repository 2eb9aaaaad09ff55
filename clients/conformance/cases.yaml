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

- name: named parameter without a value is rejected
  except: [java] # Its statements have only positional parameters.
  steps:
    - transact: [["INSERT INTO $table (id, name) VALUES (:id, :name)", {id: 1}]]
      expect: {error: invalid_argument}
    - query: ["SELECT :a, ?", {a: 1}]
      expect: {error: invalid_argument}
    - live: ["SELECT id FROM $table WHERE id = :id", {ID: 1}]
      expect: {error: invalid_argument}
    - query: ["SELECT /* :b */ ':c''?' || :é AS a$$b, :é AS \":d\", 1 AS [@e], 2 AS `:f` -- :g", {é: x}]
      expect: {rows: [{"a$b": ":c'?x", ":d": x, "@e": 1, ":f": 2}]}

- name: live query without enough values is rejected
  steps:
    - live: SELECT id FROM $table WHERE id = :id
      expect: {error: invalid_argument}
    - live: ["SELECT id FROM $table WHERE id IN (?2, ?)", [1, 2]]
      expect: {error: invalid_argument}
    - live: ["SELECT id FROM $table WHERE id IN (:a, :a, ?, '?') /* ? */", [1, 2]]
      expect: {events: [reset]}

- name: instants and UUIDs become the text that SQLite and PostgreSQL clients use
  steps:
    - query:
        - SELECT ? AS fraction, ? = datetime(1704164640, 'unixepoch') AS whole, ? AS uuid
        - [{instant: "2024-01-02T00:04:05.670+01:00"}, {instant: "2024-01-02T03:04:00Z"}, {uuid: 0f8fad5b-d9cb-469f-a165-70867728950e}]
      expect: {rows: [{fraction: "2024-01-01 23:04:05.67", whole: 1, uuid: 0f8fad5b-d9cb-469f-a165-70867728950e}]}

- name: dates and times without a zone are not shifted
  except: [typescript, go] # They have no such types.
  steps:
    - query: ["SELECT ? AS date, ? AS time", [{date: "2024-01-02"}, {local: "2024-01-02T03:00:00"}]]
      expect: {rows: [{date: "2024-01-02", time: "2024-01-02 03:00:00"}]}

- name: decimal is a number unless that would lose digits
  except: [typescript] # It has no such type.
  steps:
    - query:
        - SELECT ? AS real, ? AS whole, ? AS long
        - [{decimal: "19.90"}, {decimal: "9007199254740993"}, {decimal: "0.1234567890123456789"}]
      expect: {rows: [{real: 19.9, whole: 9007199254740993, long: "0.1234567890123456789"}]}

- name: local table causes a notice, and cannot have replicas
  steps:
    - transact: [CREATE TABLE local_$table (line TEXT)]
      expect: {notices: $any}
    - transact: ["INSERT INTO local_$table VALUES ('paid')"]
      replicas: 1
      expect: {error: not_replicated, committed: false}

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

- name: replication timeout reports the commit, and how to wait again
  connect: {nodes: [$a], timeout: 5}
  steps:
    - transact: ["INSERT INTO $table (id) VALUES (1)"]
      replicas: 3
      expect: {error: replication_timeout, class: ReplicationTimeoutError, status: 504, committed: true, node: $a}
      save: {key: key}
    - positions: {}
      expect: {tokens: $any}
    - transact: ["INSERT INTO $table (id) VALUES (1)"]
      replicas: 2
      key: $key
      node: $a
      expect: {replayed: true}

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

- name: node that shuts down is skipped
  connect: {nodes: [$proxy, $a]}
  steps:
    - proxy: {at_next_request: stopping}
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

# Busy, frozen, empty and cut-off nodes

- name: burst stays with one node
  connect: {nodes: [$a, $proxy]}
  steps:
    - write: INSERT INTO $table (id) VALUES (1)
    - burst: UPDATE $table SET n = n + 1
      count: 150
      replicas: 1
      expect: {outcomes: {$a: 150}}
    - query: SELECT n FROM $table
      expect: {rows: [{n: 150}]}

- name: busy node keeps the writes, also after a read has gone elsewhere
  connect: {nodes: [$proxy, $a]}
  steps:
    - proxy: {busy: 4}
    - transact: ["INSERT INTO $table (id) VALUES (1)"]
      expect: {node: $proxy}
    - proxy: {busy: 1}
    - query: SELECT id FROM $table
      expect: {rows: [{id: 1}]}
    - transact: ["INSERT INTO $table (id) VALUES (2)"]
      expect: {node: $proxy}

- name: busy node fails a request at its timeout
  connect: {nodes: [$proxy, $a], timeout: 1}
  steps:
    - proxy: {busy: 100}
    - transact: ["INSERT INTO $table (id) VALUES (1)"]
      expect: {error: unavailable, status: 503}

- name: slow node is not taken as frozen, and the queue behind it is limited
  connect: {nodes: [$proxy, $a], timeout: 5}
  steps:
    - proxy: {delay: 7, busy: 64}
    - burst: INSERT INTO $table (name) VALUES ('slow')
      count: 66
      expect: {outcomes: {unavailable: 64, queue_full: 2}}

- name: transaction at a frozen node is not repeated elsewhere, and later ones leave the node
  connect: {nodes: [$proxy, $a]}
  steps:
    - proxy: {at_next_request: frozen}
    - transact: ["INSERT INTO $table (id) VALUES (1)"]
      expect: {error: outcome_unknown, node: $proxy, key: $any}
      within: 20
    - transact: ["INSERT INTO $table (id) VALUES (1)"]
      expect: {node: $a}
      within: 20

- name: live result leaves a frozen node
  connect: {nodes: [$proxy, $a]}
  steps:
    - live: SELECT id FROM $table WHERE $unique
    - proxy: {freeze: true}
    - write: INSERT INTO $table (id) VALUES (1)
    - await: [{id: 1}]
      expect: {node: $a}
      within: 18

- name: empty node is skipped by every call
  steps:
    - write: INSERT INTO $table (id) VALUES (1)
    - connect: {nodes: [$empty, $a]}
    - query: SELECT id FROM $table
      expect: {rows: [{id: 1}]}
    - connect: {nodes: [$empty, $a]}
    - transact: [UPDATE $table SET n = 1]
      expect: {rows_affected: [1], node: $a}
    - connect: {nodes: [$empty, $proxy]}
    - live: SELECT id FROM $table WHERE $unique
      expect: {rows: [{id: 1}], node: $proxy}
    - connect: {nodes: [$proxy, $empty, $a]}
    - live: SELECT id FROM $table WHERE $unique
    - proxy: {cut: true, accept: false}
    - write: INSERT INTO $table (id) VALUES (2)
    - await: [{id: 1}, {id: 2}]
      expect: {node: $a}

- name: empty node is not read even if it is the only one
  steps:
    - connect: {nodes: [$down, $empty]}
    - query: SELECT id FROM $table
      expect: {error: not_caught_up, status: 503}
    - connect: {nodes: [$empty], timeout: 1}
    - query: SELECT id FROM $table
      expect: {error: unavailable, status: 503}
    - live: SELECT id FROM $table WHERE $unique
      expect: {error: unavailable, status: 503}
    - connect: {nodes: [$cut_off]}
    - query: SELECT id FROM $table
      expect: {rows: []}

- name: cut-off node is left for one that has the client's writes
  steps:
    - transact: ["INSERT INTO $table (id) VALUES (1)"]
      save: {written: position}
    - connect: {nodes: [$cut_off, $a]}
    - positions: {add: $written}
    - query: SELECT id FROM $table
      expect: {rows: [{id: 1}]}
      within: 20
    - transact: [UPDATE $table SET n = 1]
      expect: {node: $a}
    - connect: {nodes: [$cut_off, $down], timeout: 1}
    - positions: {add: $written}
    - transact: [UPDATE $table SET n = 2]
      expect: {error: position_timeout, committed: false}

- name: live result leaves a node that does not get the client's writes
  steps:
    - transact: ["INSERT INTO $table (id) VALUES (1)"]
      save: {written: position}
    - connect: {nodes: [$cut_off, $a]}
    - live: SELECT id FROM $table WHERE $unique
      expect: {rows: [], node: $cut_off}
    - positions: {add: $written}
    - await: [{id: 1}]
      includes: [disconnected, reset]
      expect: {node: $a}
      within: 20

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

- name: live result changes by whole transactions, in the order of its query
  connect: {nodes: [$proxy]}
  steps:
    - write: INSERT INTO $table (id, n) VALUES (1, 10), (2, 100), (3, 5)
    - live: SELECT id, n FROM $table ORDER BY n DESC LIMIT 2
      expect: {rows: [{id: 2, n: 100}, {id: 1, n: 10}]}
    - write: UPDATE $table SET n = iif(id = 1, n + 60, n - 60) WHERE id < 3
    - next: true
      expect: {events: [update], rows: [{id: 1, n: 70}, {id: 2, n: 40}]}
    - next: true
      expect: {events: [update], rows: [{id: 1, n: 70}, {id: 2, n: 40}]}
    - proxy: {cut: true}
    - write: INSERT INTO $table (id, n) VALUES (4, 500)
    - await: [{id: 4, n: 500}, {id: 1, n: 70}]
      expect: {rows: [{id: 4, n: 500}, {id: 1, n: 70}]}
    - connect: {nodes: [$a]}
    - live: SELECT id, n FROM $table ORDER BY n DESC LIMIT 2
      expect: {rows: [{id: 4, n: 500}, {id: 1, n: 70}]}

- name: live result never shows an unfinished batch
  connect: {nodes: [$proxy]}
  steps:
    - proxy:
        respond:
          - 200
          - |
            {"columns":["id"]}
            {"row":[1,[1]]}
            {"eoq":{"change_id":5}}
            {"change":["update",1,[2],6]}
            {"eob":{"change_id":6}}
            {"change":["insert",2,[3],7]}
    - live: SELECT id FROM $table WHERE $unique
      expect: {events: [reset], rows: [{id: 2}]}
    - await: []
      excludes: [insert]

- name: live result follows a node of version 0.2.0, which marks no batches
  connect: {nodes: [$proxy]}
  steps:
    - proxy:
        respond:
          - 200
          - |
            {"columns":["id"]}
            {"eoq":{"change_id":0}}
            {"change":["insert",1,[3],1]}
    - live: SELECT id FROM $table WHERE $unique
      expect: {events: [reset], rows: []}
    - next: true
      expect: {events: [insert], rows: [{id: 3}]}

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

# These cases are last, because they disturb the cluster.

- name: query leaves a frozen process
  connect: {nodes: [$c, $b], ca_file: $ca}
  steps:
    - query: SELECT 1
    - freeze: c
    - query: SELECT 1 AS n
      expect: {rows: [{n: 1}]}
      within: 20
    - transact: ["INSERT INTO $table (id) VALUES (1)"]
      expect: {node: $b}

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

- name: live result leaves a node that has lost all its peers
  connect: {nodes: [$a, $cut_off]}
  steps:
    - write: INSERT INTO $table (id) VALUES (1)
    - live: SELECT id FROM $table WHERE $unique
      expect: {rows: [{id: 1}], node: $a}
    - kill: b
    - kill: c
    - await: []
      expect: {node: $cut_off}
