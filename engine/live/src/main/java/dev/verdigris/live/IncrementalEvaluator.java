package dev.verdigris.live;

import dev.verdigris.json.JsonBytes;
import dev.verdigris.live.plan.Plan;
import dev.verdigris.live.plan.Probe;
import dev.verdigris.live.plan.ResultPartition;
import dev.verdigris.live.plan.Rows;
import dev.verdigris.model.SqlValue;
import dev.verdigris.sqlite.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/// Finds what touched rows have changed in the results of one [Plan], by the steps it describes.
final class IncrementalEvaluator {
  private final Plan plan;
  private final Snapshot before;
  private final Snapshot after;
  private final Predicate<List<SqlValue>> wanted;
  private final List<Set<List<SqlValue>>> keys;

  /// @param wanted whether anybody follows a query with these literals
  IncrementalEvaluator(
      Plan plan, Snapshot before, Snapshot after, Predicate<List<SqlValue>> wanted) {
    this.plan = plan;
    this.before = before;
    this.after = after;
    this.wanted = wanted;
    this.keys = new ArrayList<>(plan.parts().size());
    for (int i = 0; i < plan.parts().size(); i++) {
      keys.add(new LinkedHashSet<>());
    }
  }

  /// Looks up what rows of a table lead to.
  void touched(String table, Collection<List<SqlValue>> rows) {
    for (Probe probe : plan.touched().getOrDefault(table, List.of())) {
      follow(probe, rows);
    }
  }

  /// A piece of a result that may have changed.
  record Piece(Rows rows, List<SqlValue> key) {}

  /// What may have changed, by the literals of the queries that it concerns, once all that was
  /// touched is known.
  Map<List<SqlValue>, List<Piece>> concerned() {
    var concerned = new LinkedHashMap<List<SqlValue>, List<Piece>>();
    for (int i = 0; i < keys.size(); i++) {
      ResultPartition part = plan.parts().get(i);
      Set<List<SqlValue>> found = keys.get(i);
      if (!found.isEmpty()) {
        part.onward().forEach(probe -> follow(probe, found));
      }
      Rows rows = part.rows();
      if (rows != null) {
        for (List<SqlValue> key : found) {
          List<SqlValue> routes = routes(key);
          if (wanted.test(routes)) {
            concerned.computeIfAbsent(routes, _ -> new ArrayList<>()).add(new Piece(rows, key));
          }
        }
      }
    }
    return concerned;
  }

  private void follow(Probe probe, Collection<List<SqlValue>> from) {
    Set<List<SqlValue>> found = keys.get(probe.part());
    switch (probe) {
      case Probe.Same(_, var range) -> {
        for (List<SqlValue> key : from) {
          if (range.mayHold(key)) {
            found.add(key);
          }
        }
      }
      case Probe.Always _ -> found.add(List.of());
      case Probe.Ask(var sql, _) -> {
        int columns = plan.parts().get(probe.part()).keyColumns();
        for (List<SqlValue> key : from) {
          ask(before, sql, key, columns, found);
          ask(after, sql, key, columns, found);
        }
      }
    }
  }

  private static void ask(
      Snapshot snapshot, String sql, List<SqlValue> key, int columns, Set<List<SqlValue>> found) {
    Statement rows = snapshot.ask(sql, key);
    try {
      while (rows.step()) {
        found.add(Snapshot.values(rows, columns));
      }
    } finally {
      rows.reset();
    }
  }

  private List<SqlValue> routes(List<SqlValue> key) {
    return key.size() == plan.routes() ? key : List.copyOf(key.subList(0, plan.routes()));
  }

  /// The rows of pieces take more memory than they may.
  static final class TooMuch extends RuntimeException {
    private static final long serialVersionUID = 1;

    TooMuch() {
      super("too much has changed at once", null, false, false);
    }
  }

  /// What has changed in these pieces.
  ///
  /// @throws TooMuch if the room does not do for their rows, before and after
  List<Difference> differences(List<Piece> pieces, Room room) {
    var json = new JsonBytes();
    var old = new LinkedHashMap<ResultRow.Bytes, ResultRow>();
    var now = new LinkedHashMap<ResultRow.Bytes, ResultRow>();
    for (Piece piece : pieces) {
      read(before, piece, json, old, room);
      read(after, piece, json, now, room);
    }
    return differences(old, now);
  }

  /// What rows that are read may take of memory.
  static final class Room {
    private long bytesLeft;

    Room(long bytes) {
      this.bytesLeft = bytes;
    }

    private void take(ResultRow row) {
      bytesLeft -= row.cells().length;
      if (bytesLeft < 0) {
        throw new TooMuch();
      }
    }
  }

  private static void read(
      Snapshot snapshot,
      Piece piece,
      JsonBytes json,
      Map<ResultRow.Bytes, ResultRow> into,
      Room room) {
    Statement found = snapshot.ask(piece.rows().sql(), piece.key());
    try {
      while (found.step()) {
        ResultRow row = ResultRow.read(piece.rows(), found, json);
        room.take(row);
        into.put(row.identity(), row);
      }
    } finally {
      found.reset();
    }
  }

  private static List<Difference> differences(
      Map<ResultRow.Bytes, ResultRow> old, Map<ResultRow.Bytes, ResultRow> now) {
    var differences = new ArrayList<Difference>();
    now.forEach(
        (identity, row) -> {
          ResultRow was = old.remove(identity);
          if (was == null) {
            differences.add(new Difference(0, row.key(), null, row.cells()));
          } else if (!Arrays.equals(was.cells(), row.cells())) {
            differences.add(new Difference(0, row.key(), was.cells(), row.cells()));
          }
        });
    old.values().forEach(row -> differences.add(new Difference(0, row.key(), row.cells(), null)));
    return differences;
  }
}
