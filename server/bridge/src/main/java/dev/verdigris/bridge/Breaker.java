package dev.verdigris.bridge;

import dev.verdigris.bridge.BridgeConfig.Limits;
import dev.verdigris.bridge.BridgeConfig.Query;
import dev.verdigris.client.Statement;
import dev.verdigris.jsontree.JsonTree;
import dev.verdigris.schema.SchemaText;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The circuit breaker of one bridge. Its state is a row in the global cluster, which all gateways
/// of the region obey. Each gateway counts the target's recent changes, whichever gateway wrote
/// them. Confined to the bridge's thread.
final class Breaker {
  static final SchemaText SCHEMA =
      new SchemaText(
          "[bridge]",
          """
          CREATE TABLE bridge_breakers (
            region TEXT NOT NULL, bridge TEXT NOT NULL, target TEXT NOT NULL DEFAULT '',
            state TEXT NOT NULL DEFAULT 'flowing', reason TEXT NOT NULL DEFAULT '',
            released INTEGER NOT NULL DEFAULT 0, discarded TEXT NOT NULL DEFAULT '',
            PRIMARY KEY (region, bridge)
          ) WITHOUT ROWID;
          """);

  /// How long a state lasts at least, so that the other gateways see it and its effects.
  private static final long SETTLE_NANOS = TimeUnit.SECONDS.toNanos(3);

  /// The first filling of an empty table ends after this time without an added row.
  private static final long FILL_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final Query query;
  private final String region;

  /// The keys that the target has gained and lost within the window, oldest first.
  private final SequencedMap<Row, Long> added = new LinkedHashMap<>();

  private final SequencedMap<Row, Long> deleted = new LinkedHashMap<>();
  private Row shared = Row.ABSENT;
  private Set<String> discarded = Set.of();
  private long changedNanos;

  Breaker(Query query, String region) {
    this.query = query;
    this.region = region;
  }

  /// Creates the shared row, and returns the query whose results [#onShared] needs.
  Statement prepare(Cluster global) {
    String insert = "INSERT INTO bridge_breakers (region, bridge, target) VALUES (?, ?, ?3)";
    String upsert = insert + " ON CONFLICT DO UPDATE SET target = ?3";
    global.execute(upsert, region, query.name(), query.writes(region));
    shared = Row.ABSENT;
    return Statement.of(
        "SELECT state, reason, discarded, released, (SELECT max(released) FROM bridge_breakers"
            + " WHERE target IN (SELECT value FROM json_each(?)))"
            + " FROM bridge_breakers WHERE region = ? AND bridge = ?",
        JsonTree.toText(query.isUp() ? List.of() : query.reads(region)),
        region,
        query.name());
  }

  void onShared(Row row, long now) {
    if (shared.exists() && !state().equals("flowing") && !row.text(0).equals("paused")) {
      added.clear(); // an operator has dealt with them, or the source has its rows again
      deleted.clear();
    }
    shared = row;
    discarded = row.text(2).lines().collect(Collectors.toSet());
    changedNanos = now;
  }

  void onTarget(Row key, boolean exists, long now) {
    if (!exists) {
      added.remove(key);
      deleted.put(key, now);
    } else if (deleted.remove(key) == null) {
      added.put(key, now);
    }
  }

  /// Returns `flowing`, `paused`, `released`, or `starting` while the state is unknown.
  String state() {
    return shared.exists() ? shared.text(0) : "starting";
  }

  String reason() {
    return state().equals("paused") ? shared.text(1) : "";
  }

  boolean isDiscarded(Row key) {
    return !discarded.isEmpty() && discarded.contains(key.toString());
  }

  /// Returns why the pending changes must be held back, or an empty string.
  ///
  /// @param size the rows of the target
  String check(List<Row> adds, List<Row> deletes, int size, long now) {
    Limits limits = query.limits();
    for (SequencedMap<Row, Long> recent : List.of(added, deleted)) {
      while (recent.size() > limits.rows()
          || (!recent.isEmpty()
              && now - recent.firstEntry().getValue() > limits.window().toNanos())) {
        recent.pollFirstEntry();
      }
    }
    if (added.size() == size && size > 0 && now - added.lastEntry().getValue() > FILL_NANOS) {
      added.clear();
    }
    int old = size - added.size();
    long gained = added.size() + adds.stream().filter(key -> !deleted.containsKey(key)).count();
    int lost = deleted.size() + deletes.size();
    int all = size + deleted.size();
    if (!state().equals("flowing")) {
      return reason();
    } else if (!deletes.isEmpty() && exceeds(lost, all, limits.deletePercent())) {
      return "%d of %d rows would be deleted".formatted(lost, all);
    }
    return gained > added.size() && old > 0 && exceeds(gained, old, limits.addPercent())
        ? "%d rows would be added to %d".formatted(gained, old)
        : "";
  }

  private boolean exceeds(long rows, long base, long percent) {
    return rows > query.limits().minRows() && rows * 100 > base * percent;
  }

  /// Makes the transitions that need no operator. One gateway calls this.
  ///
  /// @param pending the keys that only one side has, including the discarded ones
  void maintain(Cluster global, List<Row> pending, long now) {
    if (shared.number(4) > shared.number(3)) { // a region has released rows that this bridge reads
      update(global, "state = 'released', released = ?", shared.number(4), null);
    } else if (now - changedNanos > SETTLE_NANOS) {
      List<Row> kept = pending.stream().filter(this::isDiscarded).toList();
      boolean isSettled = kept.size() == pending.size() && !state().equals("flowing");
      if (isSettled || (kept.size() < discarded.size() && state().equals("flowing"))) {
        discard(global, kept, state());
      }
    }
  }

  void pause(Cluster global, String reason) {
    update(global, "state = 'paused', reason = ?", reason, "flowing");
  }

  /// Thread-safe, like [#discard].
  void release(Cluster global) {
    String sql = "state = 'released', discarded = '', released = max(?, released + 1)";
    update(global, sql, System.currentTimeMillis(), null);
  }

  /// Resumes the bridge, and keeps these keys as the target has them for as long as they differ.
  void discard(Cluster global, List<Row> keys, String from) {
    String lines = keys.stream().map(Row::toString).collect(Collectors.joining("\n"));
    update(global, "state = 'flowing', discarded = ?", lines, from);
  }

  /// @param from the required state, so that a late gateway cannot undo a release; null for any
  private void update(Cluster global, String assignments, Object value, @Nullable String from) {
    String where = " WHERE region = ? AND bridge = ? AND state = coalesce(?, state)";
    global.execute(
        "UPDATE bridge_breakers SET " + assignments + where, value, region, query.name(), from);
  }
}
