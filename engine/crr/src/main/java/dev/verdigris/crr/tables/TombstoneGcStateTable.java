package dev.verdigris.crr.tables;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.protocol.ClusterRetention;
import dev.verdigris.protocol.MemberRemovals;
import dev.verdigris.protocol.TombstoneGcState;
import dev.verdigris.protocol.TombstoneGcState.Absence;
import java.time.Duration;
import java.util.HexFormat;
import java.util.TreeMap;

/// Persists the [TombstoneGcState] as strings in `__vg_state`, in the format of release 0.4.0. The fields
/// that only that release uses are written as 0.
public final class TombstoneGcStateTable {
  /// The first line has the applied watermark, the GC watermark, the join watermark and an unused number. Each further line
  /// describes a member: actor ID, IP address, port and seconds offline.
  private static final String KEY = "standing";

  /// One line per removed member: actor ID, time, and 1 if it is still removed or else 0.
  private static final String REMOVALS_KEY = "member removals";

  /// The fifth and sixth numbers of the first of three lines are the [ClusterRetention].
  private static final String RETENTION_KEY = "quorum";

  private final EngineSql sql;

  public TombstoneGcStateTable(EngineSql sql) {
    this.sql = sql;
  }

  public void store(TombstoneGcState state) {
    var text = new StringBuilder("0 0 0 0");
    state
        .members()
        .forEach((actor, absence) ->
            text.append('\n')
                .append(HexFormat.of().formatHex(actor.toBytes()))
                .append(' ')
                .append(HexFormat.of().formatHex(absence.address().ip()))
                .append(' ')
                .append(absence.address().port())
                .append(' ')
                .append(absence.duration().toSeconds()));
    sql.get("INSERT OR REPLACE INTO __vg_state VALUES ('" + KEY + "', ?1)")
        .bindText(1, text.toString())
        .run();
    ClusterRetention retention = state.retention();
    sql.get("INSERT OR REPLACE INTO __vg_state VALUES (?1, ?2)")
        .bindText(1, RETENTION_KEY)
        .bindText(2, "0 0 0 0 " + retention.seconds() + " " + retention.confirmedAt() + " 0\n\n")
        .run();
    if (!state.removals().entries().isEmpty()) {
      // States may be stored out of order, and an earlier one must not undo an acknowledged
      // removal.
      storeRemovals(loadRemovals().merge(state.removals()));
    }
  }

  private void storeRemovals(MemberRemovals removals) {
    var text = new StringBuilder();
    removals
        .entries()
        .forEach((actor, entry) ->
            text.append(HexFormat.of().formatHex(actor.toBytes()))
                .append(' ')
                .append(entry.at())
                .append(entry.isRemoved() ? " 1\n" : " 0\n"));
    sql.get("INSERT OR REPLACE INTO __vg_state VALUES ('" + REMOVALS_KEY + "', ?1)")
        .bindText(1, text.toString())
        .run();
  }

  private MemberRemovals loadRemovals() {
    String text = sql.state(REMOVALS_KEY).firstOr("", row -> row.requireText(0));
    var entries = new TreeMap<ActorId, MemberRemovals.Entry>();
    for (String line : text.lines().toList()) {
      String[] fields = line.split(" ", -1);
      entries.put(
          ActorId.ofBytes(HexFormat.of().parseHex(fields[0])),
          new MemberRemovals.Entry(Long.parseLong(fields[1]), fields[2].equals("1")));
    }
    return new MemberRemovals(entries);
  }

  /// Returns the stored state, or [TombstoneGcState#NEW] if there is none.
  public TombstoneGcState load() {
    String[] lines = loadLines();
    var members = new TreeMap<ActorId, Absence>();
    for (int i = 1; i < lines.length; i++) {
      String[] member = lines[i].split(" ", -1);
      members.put(
          ActorId.ofBytes(HexFormat.of().parseHex(member[0])),
          new Absence(
              NodeAddress.of(HexFormat.of().parseHex(member[1]), Integer.parseInt(member[2])),
              Duration.ofSeconds(Long.parseLong(member[3]))));
    }
    boolean parked = sql.queryLong("SELECT EXISTS(SELECT 1 FROM __vg_parked)") != 0;
    String[] numbers =
        sql.state(RETENTION_KEY).firstOr("0 0 0 0 0 0 0", row -> row.requireText(0)).split(" ", -1);
    return new TombstoneGcState(
        new GcMarks(sql).horizon(),
        parked,
        new ClusterRetention(Long.parseLong(numbers[4]), Long.parseLong(numbers[5])),
        members,
        loadRemovals());
  }

  /// Returns the GC watermark that an earlier release has stored, or 0. [#store] clears it.
  public long loadGcWatermark() {
    return Long.parseLong(loadLines()[0].split(" ", -1)[1]);
  }

  private String[] loadLines() {
    return sql.state(KEY).firstOr("0 0 0 0", row -> row.requireText(0)).split("\n", -1);
  }
}
