package dev.verdigris.cli.doctor;

import dev.verdigris.admin.LiveQueryReply;
import dev.verdigris.admin.SchemaStateReply;
import dev.verdigris.admin.StatsReply;
import dev.verdigris.admin.StatusReply;
import dev.verdigris.node.status.ProblemCode;
import java.util.ArrayList;
import java.util.List;

/// Checks a node's database, schema and live queries.
public final class DataChecks {
  /// A larger write-ahead log slows down reads and wastes disk space.
  private static final long WAL_BYTES_MAX = 1L << 30;

  /// Free space is worth reclaiming if it exceeds this size and half of the file.
  private static final long FREE_BYTES_MAX = 1L << 30;

  /// Evaluation time in milliseconds per second above which a live query is reported as expensive.
  private static final double QUERY_MS_PER_SECOND_MAX = 200;

  private final List<Finding> findings = new ArrayList<>();

  private DataChecks() {}

  public static List<Finding> examine(
      StatsReply.Store store, SchemaStateReply schema, List<LiveQueryReply> queries) {
    var checks = new DataChecks();
    checks.checkStore(store);
    checks.checkSchema(schema);
    queries.forEach(checks::checkQuery);
    return checks.findings;
  }

  /// Reports rows that violate a schema constraint.
  public static List<Finding> conflicts(StatusReply status) {
    return status.conflicts() > 0
        ? List.of(
            Finding.notice(
                Finding.count(status.conflicts(), "row is", "rows are")
                    + " in conflict: a unique value is duplicated, a referenced row is missing,"
                    + " or a CHECK constraint fails",
                "list them with `verdigris db conflicts`; for a duplicate value, change or delete"
                    + " one of the rows; for a missing row, insert it or update the rows that"
                    + " reference it; otherwise update the listed columns. `verdigris db"
                    + " apply-actions --dry-run` counts the rows that wait for an ON DELETE or ON"
                    + " CONFLICT action"))
        : List.of();
  }

  /// Reports writes that have recently lost to concurrent ones.
  public static List<Finding> discardedWrites(StatusReply status) {
    return status.recentDiscards() > 0
        ? List.of(
            Finding.notice(
                Finding.count(status.recentDiscards(), "value was", "values were")
                    + " discarded in the last hour, because two nodes wrote the same rows"
                    + " concurrently; unless they were partitioned, a likely cause is a client that"
                    + " alternates between nodes, as behind a load balancer",
                "list them with `verdigris db conflicts`; keep each client on one node, or use"
                    + " position tokens"))
        : List.of();
  }

  /// Reports a database file that is mostly free space, as after a large deletion.
  public static List<Finding> unusedSpace(StatusReply status) {
    long free = status.database().freeBytes();
    long total = status.database().bytes();
    return free < FREE_BYTES_MAX || free < total / 2
        ? List.of()
        : List.of(
            Finding.notice(
                (free >> 20)
                    + " of the "
                    + (total >> 20)
                    + " MiB in the database file are unused because data was deleted",
                "let future writes reuse the space, or release it with `verdigris db vacuum`"));
  }

  private void checkStore(StatsReply.Store store) {
    if (!store.condition().isHealthy()) {
      findings.add(
          Finding.fault(
                  "the node has been unable to write since "
                      + store.condition().since()
                      + ": "
                      + store.condition().reason(),
                  "free disk space or repair the disk; the node recovers automatically")
              .explaining(ProblemCode.DISK_FAILING));
    }
    long wal = store.walBytes();
    if (wal > WAL_BYTES_MAX) {
      boolean hasLongReaders = store.longReaders() > 0;
      findings.add(
          Finding.fault(
              "the write-ahead log has grown to "
                  + (wal >> 20)
                  + " MiB"
                  + (hasLongReaders
                      ? " because of " + store.longReaders() + " long-running queries"
                      : ""),
              hasLongReaders
                  ? "find the queries in the node's log, then cancel or shorten them"
                  : "close programs that have the database file open, then run `verdigris db"
                      + " checkpoint`"));
    }
  }

  private void checkSchema(SchemaStateReply schema) {
    if (schema.rejection() != null) {
      SchemaStateReply.Rejection rejection = schema.rejection();
      findings.add(
          Finding.fault(
              "the schema files were rejected: "
                  + rejection.problem()
                  + (rejection.file() == null
                      ? ""
                      : " (" + rejection.file() + ":" + rejection.line() + ")"),
              "fix the statement and run `verdigris reload`"));
    }
    for (SchemaStateReply.Absent unknown : schema.absent()) {
      findings.add(
          Finding.notice(
              "other nodes write to "
                  + (unknown.isWholeTable()
                      ? "table " + unknown.table()
                      : unknown.table() + " with columns " + unknown.columns())
                  + ", which this node's schema does not define; "
                  + unknown.cells()
                  + " values are in shadow storage",
              "deploy the same schema files to all nodes and run `verdigris reload`. If DDL has"
                  + " dropped or replaced it, these are late writes, which"
                  + " `verdigris_discarded_writes` lists on the node that made them. If a migration"
                  + " has lost the table or its rows, `verdigris db recover --dropped` restores"
                  + " them"));
    }
    if (!schema.parked().isEmpty()) {
      findings.add(
          Finding.fault(
                  "changes from other nodes are parked because they cannot be applied: "
                      + schema.parked(),
                  "address the reported cause; deploy the same schema to all nodes, then run"
                      + " `verdigris reload`")
              .explaining(ProblemCode.PARKED_VERSIONS));
    }
  }

  private void checkQuery(LiveQueryReply query) {
    if (query.costMillisPerSecond() > QUERY_MS_PER_SECOND_MAX) {
      findings.add(
          Finding.notice(
              "a live query uses "
                  + Math.round(query.costMillisPerSecond())
                  + " ms of evaluation time per second: "
                  + query.sql(),
              "run `verdigris subs info --id "
                  + query.id()
                  + "` to see why, then add an index or simplify the query"));
    }
  }
}
