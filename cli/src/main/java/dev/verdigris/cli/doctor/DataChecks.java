package dev.verdigris.cli.doctor;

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

  /// @param store the `store` field of the response to `"Stats"`
  /// @param schema the response to `{"Schema":"State"}`
  /// @param queries the response to `{"Subs":"List"}`
  public static List<Finding> examine(
      AdminResponse store, AdminResponse schema, List<AdminResponse> queries) {
    var checks = new DataChecks();
    checks.checkStore(store);
    checks.checkSchema(schema);
    queries.forEach(checks::checkQuery);
    return checks.findings;
  }

  /// Reports rows that violate a schema constraint.
  ///
  /// @param status the response to `"Status"`
  public static List<Finding> conflicts(AdminResponse status) {
    return status.has("conflicts")
        ? List.of(
            Finding.notice(
                Finding.count(status.number("conflicts"), "row is", "rows are")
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
  ///
  /// @param status the response to `"Status"`
  public static List<Finding> discardedWrites(AdminResponse status) {
    return status.has("recently_discarded_writes")
        ? List.of(
            Finding.notice(
                Finding.count(
                        status.number("recently_discarded_writes"), "value was", "values were")
                    + " discarded in the last hour, because two nodes wrote the same rows"
                    + " concurrently; unless they were partitioned, a likely cause is a client that"
                    + " alternates between nodes, as behind a load balancer",
                "list them with `verdigris db conflicts`; keep each client on one node, or use"
                    + " position tokens"))
        : List.of();
  }

  /// Reports a database file that is mostly free space, as after a large deletion.
  ///
  /// @param status the response to `"Status"`
  public static List<Finding> unusedSpace(AdminResponse status) {
    long free = status.has("database_free_bytes") ? status.number("database_free_bytes") : 0;
    long total = status.number("database_bytes");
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

  private void checkStore(AdminResponse store) {
    if (!store.text("health").equals("well")) {
      findings.add(
          Finding.fault(
              "the node has been unable to write since "
                  + store.text("unwell_since")
                  + ": "
                  + store.text("unwell_reason"),
              "free disk space or repair the disk; the node recovers automatically"));
    }
    long wal = store.number("wal_bytes");
    if (wal > WAL_BYTES_MAX) {
      boolean hasLongReaders = store.number("long_readers") > 0;
      findings.add(
          Finding.fault(
              "the write-ahead log has grown to "
                  + (wal >> 20)
                  + " MiB"
                  + (hasLongReaders
                      ? " because of " + store.number("long_readers") + " long-running queries"
                      : ""),
              hasLongReaders
                  ? "find the queries in the node's log, then cancel or shorten them"
                  : "close programs that have the database file open, then run `verdigris db"
                      + " checkpoint`"));
    }
  }

  private void checkSchema(AdminResponse schema) {
    if (!schema.at("refused").isNull()) {
      AdminResponse rejection = schema.at("refused");
      findings.add(
          Finding.fault(
              "the schema files were rejected: "
                  + rejection.text("problem")
                  + (rejection.at("file").isNull()
                      ? ""
                      : " (" + rejection.text("file") + ":" + rejection.text("line") + ")"),
              "fix the statement and run `verdigris reload`"));
    }
    for (AdminResponse unknown : schema.list("absent")) {
      findings.add(
          Finding.notice(
              "other nodes write to "
                  + (unknown.flag("whole_table")
                      ? "table " + unknown.text("table")
                      : unknown.text("table") + " with columns " + unknown.text("columns"))
                  + ", which this node's schema does not define; "
                  + unknown.number("cells")
                  + " values are in shadow storage",
              "deploy the same schema files to all nodes and run `verdigris reload`"));
    }
    if (schema.size("parked") > 0) {
      findings.add(
          Finding.fault(
              "changes from other nodes are parked because they cannot be applied: "
                  + schema.text("parked"),
              "address the reported cause; deploy the same schema to all nodes, then run `verdigris"
                  + " reload`"));
    }
  }

  private void checkQuery(AdminResponse query) {
    if (query.real("ms_per_sec_cost") > QUERY_MS_PER_SECOND_MAX) {
      findings.add(
          Finding.notice(
              "a live query uses "
                  + Math.round(query.real("ms_per_sec_cost"))
                  + " ms of evaluation time per second: "
                  + query.text("sql"),
              "run `verdigris subs info --id "
                  + query.text("id")
                  + "` to see why, then add an index or simplify the query"));
    }
  }
}
