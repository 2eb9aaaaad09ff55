package dev.verdigris.crr.tables;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.GcHorizon;
import dev.verdigris.sqlite.Rows;
import dev.verdigris.verify.InitialLengths;
import java.util.Map;
import java.util.TreeMap;

/// Stores what takes the place of collected tombstones: the [GcHorizon] and the [InitialLengths]. Each
/// entry is a row of `__vg_state`, and only grows. Works within the caller's transaction.
public final class GcMarks {
  private static final String BASE_LENGTH = "first_life";

  /// Followed by a table's identity.
  private static final String TABLE_LENGTH = "initial length:";

  /// Precedes the key of a length that a peer has, and that local inserts may not use yet.
  private static final String ADOPTED = "adopted ";

  /// Followed by an actor ID.
  private static final String HORIZON = "horizon:";

  private static final String LAMPORT_TIME = "collected lamport time";

  private static final String COMPARING = "comparing keys";

  private final EngineSql sql;

  public GcMarks(EngineSql sql) {
    this.sql = sql;
  }

  /// Returns the lengths that local inserts use.
  public InitialLengths lengths() {
    return lengths("");
  }

  private InitialLengths lengths(String prefix) {
    var byTable = new TreeMap<String, Long>();
    withPrefix(prefix + TABLE_LENGTH)
        .forEach(row -> byTable.put(row.requireText(0), row.columnLong(1)));
    return new InitialLengths(
        sql.state(prefix + BASE_LENGTH).firstOr(1L, row -> row.columnLong(0)), byTable);
  }

  /// Returns the lengths below which a tombstone may have been collected, here or on a peer.
  public InitialLengths knownLengths() {
    return lengths().max(lengths(ADOPTED));
  }

  /// Raises only the [#knownLengths].
  ///
  /// @return whether any has changed
  public boolean adopt(InitialLengths lengths) {
    InitialLengths known = knownLengths();
    return !known.max(lengths).equals(known) && raise(ADOPTED, lengths);
  }

  /// @return whether any length has changed, in which case the caller must recreate the triggers
  public boolean raise(InitialLengths lengths) {
    return raise("", lengths);
  }

  private boolean raise(String prefix, InitialLengths lengths) {
    boolean changed = false;
    if (lengths.base() > 1 && raise(prefix + BASE_LENGTH, lengths.base())) {
      DatabaseFormat.Feature.TOMBSTONE_GC.markUsed(sql);
      changed = true;
    }
    for (Map.Entry<String, Long> table : lengths.byTable().entrySet()) {
      if (raise(prefix + TABLE_LENGTH + table.getKey(), table.getValue())) {
        DatabaseFormat.Feature.GC_HORIZON.markUsed(sql);
        changed = true;
      }
    }
    return changed;
  }

  public void raise(GcHorizon horizon) {
    horizon.entries().forEach(entry -> raise(HORIZON + entry.actor(), entry.version()));
  }

  private boolean raise(String key, long value) {
    sql.get(
            "INSERT INTO __vg_state VALUES (?1, ?2) ON CONFLICT DO UPDATE SET value = ?2 WHERE"
                + " value < ?2")
        .bindText(1, key)
        .bindLong(2, value)
        .run();
    return sql.connection().changes() > 0;
  }

  public GcHorizon horizon() {
    GcHorizon[] horizon = {GcHorizon.EMPTY};
    withPrefix(HORIZON)
        .forEach(row ->
            horizon[0] = horizon[0].with(ActorId.parse(row.requireText(0)), row.columnLong(1)));
    return horizon[0];
  }

  /// See [GcHorizon#versionOf].
  public long horizonOf(ActorId actor) {
    return sql.state(HORIZON + actor).firstOr(0L, row -> row.columnLong(0));
  }

  /// Returns a Lamport time that no collected deletion exceeds, and no version from the future.
  public Timestamp lamportTime() {
    return sql.state(LAMPORT_TIME).firstOr(Timestamp.ZERO, row -> new Timestamp(row.columnLong(0)));
  }

  public void raiseLamportTime(Timestamp time) {
    if (time.isAfter(lamportTime())) { // SQL would compare it as a signed number
      sql.get("REPLACE INTO __vg_state VALUES (?1, ?2)")
          .bindText(1, LAMPORT_TIME)
          .bindLong(2, time.ntp64())
          .run();
    }
  }

  /// Returns whether a comparison of keys may have removed rows without having raised the horizon.
  public boolean isComparing() {
    return sql.state(COMPARING).exist();
  }

  public void setComparing(boolean isComparing) {
    sql.get(
            isComparing
                ? "REPLACE INTO __vg_state VALUES (?1, 1)"
                : "DELETE FROM __vg_state WHERE key = ?1")
        .bindText(1, COMPARING)
        .run();
  }

  /// Selects the rest of each key, and its value. The semicolon follows the colon in ASCII.
  private Rows withPrefix(String prefix) {
    return sql.query(
        "SELECT substr(key, length(?1) + 1), value FROM __vg_state WHERE key >= ?1 AND key < ?2",
        prefix,
        prefix.replace(':', ';'));
  }
}
