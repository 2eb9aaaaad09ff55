package dev.verdigris.crr.tables;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.protocol.TombstoneGcState;
import dev.verdigris.protocol.TombstoneGcState.Absence;
import dev.verdigris.sqlite.Statement;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Objects;
import java.util.TreeMap;

/// What the node has written down of who knows which deletions: one text in `__vg_state`.
///
/// The first line has four numbers, in seconds: what is held, the fence, the door, and for how long
/// absences have been counted. A line for each member follows: actor, IP address, port, seconds of
/// absence.
public final class TombstoneGcStateTable {
  private static final String KEY = "standing";

  private final EngineSql sql;

  public TombstoneGcStateTable(EngineSql sql) {
    this.sql = sql;
  }

  public void store(TombstoneGcState standing) {
    var text =
        new StringBuilder()
            .append(standing.held())
            .append(' ')
            .append(standing.fence())
            .append(' ')
            .append(standing.door())
            .append(' ')
            .append(standing.watched().toSeconds());
    standing
        .members()
        .forEach(
            (actor, absence) ->
                text.append('\n')
                    .append(HexFormat.of().formatHex(actor.toBytes()))
                    .append(' ')
                    .append(HexFormat.of().formatHex(absence.address().ip()))
                    .append(' ')
                    .append(absence.address().port())
                    .append(' ')
                    .append(absence.lasting().toSeconds()));
    sql.get("INSERT OR REPLACE INTO __vg_state VALUES ('" + KEY + "', ?1)")
        .bindText(1, text.toString())
        .run();
  }

  /// [TombstoneGcState#NEW] if none was written.
  public TombstoneGcState load() {
    long firstLife =
        sql.number(
            "SELECT ifnull((SELECT value FROM __vg_state WHERE key = '"
                + Layout.FIRST_LIFE
                + "'), 1)");
    Statement row = sql.get("SELECT value FROM __vg_state WHERE key = '" + KEY + "'");
    String text = row.step() ? Objects.requireNonNull(row.columnText(0)) : "0 0 0 0";
    row.reset();
    String[] lines = text.split("\n", -1);
    String[] first = lines[0].split(" ", -1);
    var members = new TreeMap<ActorId, Absence>();
    for (int i = 1; i < lines.length; i++) {
      String[] member = lines[i].split(" ", -1);
      members.put(
          ActorId.ofBytes(HexFormat.of().parseHex(member[0])),
          new Absence(
              NodeAddress.of(HexFormat.of().parseHex(member[1]), Integer.parseInt(member[2])),
              Duration.ofSeconds(Long.parseLong(member[3]))));
    }
    boolean parked = sql.number("SELECT EXISTS(SELECT 1 FROM __vg_parked)") != 0;
    return new TombstoneGcState(
        Long.parseLong(first[0]),
        Long.parseLong(first[1]),
        Long.parseLong(first[2]),
        firstLife,
        parked,
        Duration.ofSeconds(Long.parseLong(first[3])),
        members);
  }
}
