package dev.verdigris.cli.doctor;

import java.util.ArrayList;
import java.util.List;

/// How the node's database, schema and live queries do.
public final class Data {
  /// A write-ahead log above this is read slowly and takes room.
  private static final long WAL_BYTES_MAX = 1L << 30;

  /// Free pages above this are worth their while, if they are half of the file.
  private static final long FREE_BYTES_MAX = 1L << 30;

  /// Of a second; above it live queries keep a processor busy.
  private static final double QUERY_MS_PER_SECOND_MAX = 200;

  private final List<Finding> findings = new ArrayList<>();

  private Data() {}

  /// @param store of `"Stats"`
  /// @param schema of `{"Schema":"State"}`
  /// @param queries of `{"Subs":"List"}`
  public static List<Finding> examine(Answer store, Answer schema, List<Answer> queries) {
    var data = new Data();
    data.store(store);
    data.schema(schema);
    queries.forEach(data::query);
    return data.findings;
  }

  /// Rows for which a promise of the schema does not hold.
  ///
  /// @param status of `"Status"`
  public static List<Finding> conflicts(Answer status) {
    return status.has("conflicts")
        ? List.of(
            Finding.notice(
                Finding.count(status.number("conflicts"), "row waits", "rows wait")
                    + " in conflict: before nodes heard of each other, they wrote a unique"
                    + " value twice, or deleted a row to which others refer",
                "`verdigris db conflicts` lists them; of two rows with one value, change or delete"
                    + " one; where a row is missing, insert it, or change those that refer to"
                    + " it"))
        : List.of();
  }

  /// A file that is mostly empty, as after much was deleted.
  ///
  /// @param status of `"Status"`
  public static List<Finding> emptiness(Answer status) {
    long free = status.has("database_free_bytes") ? status.number("database_free_bytes") : 0;
    long all = status.number("database_bytes");
    return free < FREE_BYTES_MAX || free < all / 2
        ? List.of()
        : List.of(
            Finding.notice(
                (free >> 20)
                    + " of the "
                    + (all >> 20)
                    + " MiB of the database's file are free,"
                    + " since much was deleted",
                "leave them to what is written next, or have"
                    + " the disk get them back: `verdigris db vacuum`"));
  }

  private void store(Answer store) {
    if (!store.text("health").equals("well")) {
      findings.add(
          Finding.fault(
              "the node cannot write since "
                  + store.text("unwell_since")
                  + ": "
                  + store.text("unwell_reason"),
              "free some room or repair the disk; the node goes on by itself"));
    }
    long wal = store.number("wal_bytes");
    if (wal > WAL_BYTES_MAX) {
      boolean hindered = store.number("long_readers") > 0;
      findings.add(
          Finding.fault(
              "the write-ahead log has "
                  + (wal >> 20)
                  + " MiB"
                  + (hindered
                      ? ", since "
                          + store.number("long_readers")
                          + " queries have been reading for long"
                      : ""),
              hindered
                  ? "the log of the node names them; end them or make them shorter"
                  : "close programs that have the database file open, then `verdigris db"
                      + " checkpoint`"));
    }
    if (store.number("readers_ended") > 0) {
      findings.add(
          Finding.notice(
              store.number("readers_ended")
                  + " queries were ended since"
                  + " they kept the write-ahead log from being emptied",
              "read large results in parts, or raise perf.wal_threshold_mb"));
    }
  }

  private void schema(Answer schema) {
    if (!schema.at("refused").isNull()) {
      Answer refused = schema.at("refused");
      findings.add(
          Finding.fault(
              "the schema files are refused: "
                  + refused.text("problem")
                  + (refused.at("file").isNull()
                      ? ""
                      : " (" + refused.text("file") + ":" + refused.text("line") + ")"),
              "mend the statement and run `verdigris reload`"));
    }
    for (Answer absent : schema.list("absent")) {
      findings.add(
          Finding.notice(
              "other nodes write "
                  + (absent.flag("whole_table")
                      ? "a table " + absent.text("table")
                      : absent.text("table") + " with columns " + absent.text("columns"))
                  + " that the schema here does not have; "
                  + absent.number("cells")
                  + " values are kept for it",
              "give all nodes the same schema files and run" + " `verdigris reload`"));
    }
    if (schema.size("parked") > 0) {
      findings.add(
          Finding.fault(
              "changes of others cannot be merged and wait: " + schema.text("parked"),
              "the reason says what stands in the way; give all"
                  + " nodes the same schema, then `verdigris reload`"));
    }
  }

  private void query(Answer query) {
    if (query.real("ms_per_sec_cost") > QUERY_MS_PER_SECOND_MAX) {
      findings.add(
          Finding.notice(
              "a live query takes "
                  + Math.round(query.real("ms_per_sec_cost"))
                  + " ms of every second: "
                  + query.text("sql"),
              "`verdigris subs info --id "
                  + query.text("id")
                  + "` says why; an index or a"
                  + " simpler query helps"));
    }
  }
}
