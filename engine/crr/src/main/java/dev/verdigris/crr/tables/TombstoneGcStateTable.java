package dev.verdigris.crr.tables;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.protocol.GcLimits;
import dev.verdigris.protocol.MemberRemovals;
import dev.verdigris.protocol.Quorum;
import dev.verdigris.protocol.TombstoneGcState;
import dev.verdigris.protocol.TombstoneGcState.Absence;
import java.time.Duration;
import java.util.HexFormat;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Persists the tombstone GC state as one string in `__vg_state`.
///
/// The first line has four numbers, in seconds: the time up to which all changes have been applied,
/// the GC watermark, the join watermark, and how long member downtime has been tracked. Each
/// further line describes a member: actor ID, IP address, port and seconds offline.
public final class TombstoneGcStateTable {
  private static final String KEY = "standing";

  /// One line per removed member: actor ID, time, and 1 if it is still removed or else 0.
  private static final String REMOVALS_KEY = "member removals";

  /// Three lines of fields: the numbers of the [Quorum] and of the [GcLimits]; the voters; and the
  /// holds as pairs of times. Release 0.3.0 ignores it.
  private static final String QUORUM_KEY = "quorum";

  private final EngineSql sql;

  public TombstoneGcStateTable(EngineSql sql) {
    this.sql = sql;
  }

  public void store(TombstoneGcState state) {
    var text =
        new StringBuilder()
            .append(state.appliedWatermark())
            .append(' ')
            .append(state.gcWatermark())
            .append(' ')
            .append(state.joinWatermark())
            .append(' ')
            .append(state.observedFor().toSeconds());
    state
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
                    .append(absence.duration().toSeconds()));
    sql.get("INSERT OR REPLACE INTO __vg_state VALUES ('" + KEY + "', ?1)")
        .bindText(1, text.toString())
        .run();
    storeQuorum(state.quorum(), state.limits());
    if (!state.removals().entries().isEmpty()) {
      // States may be stored out of order, and an earlier one must not undo an acknowledged
      // removal.
      storeRemovals(loadRemovals().merge(state.removals()));
    }
  }

  private void storeQuorum(Quorum quorum, GcLimits limits) {
    String text =
        String.join(
            "\n",
            join(
                Stream.of(
                    quorum.foundedAt(),
                    quorum.confirmedAt(),
                    quorum.since(),
                    quorum.size(),
                    limits.retentionSeconds(),
                    limits.retentionAt(),
                    limits.lastAbsenceAt())),
            join(quorum.voters().stream()),
            join(
                limits.holds().entrySet().stream()
                    .map(hold -> hold.getKey() + " " + hold.getValue())));
    sql.get("INSERT OR REPLACE INTO __vg_state VALUES ('" + QUORUM_KEY + "', ?1)")
        .bindText(1, text)
        .run();
  }

  private static String join(Stream<?> fields) {
    return fields.map(Object::toString).collect(Collectors.joining(" "));
  }

  private static Stream<String> fields(String line) {
    return Stream.of(line.split(" ", -1)).filter(field -> !field.isEmpty());
  }

  private void storeRemovals(MemberRemovals removals) {
    var text = new StringBuilder();
    removals
        .entries()
        .forEach(
            (actor, entry) ->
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
    long initialCausalLength =
        sql.state(Layout.INITIAL_CAUSAL_LENGTH_KEY).firstOr(1L, row -> row.columnLong(0));
    String text = sql.state(KEY).firstOr("0 0 0 0", row -> row.requireText(0));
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
    boolean parked = sql.queryLong("SELECT EXISTS(SELECT 1 FROM __vg_parked)") != 0;
    String[] shared =
        sql.state(QUORUM_KEY)
            .firstOr("0 0 0 0 0 0 0\n\n", row -> row.requireText(0))
            .split("\n", -1);
    long[] numbers = fields(shared[0]).mapToLong(Long::parseLong).toArray();
    long[] times = fields(shared[2]).mapToLong(Long::parseLong).toArray();
    var holds = new TreeMap<Long, Long>();
    for (int i = 0; i < times.length; i += 2) {
      holds.put(times[i], times[i + 1]);
    }
    return new TombstoneGcState(
        Long.parseLong(first[0]),
        Long.parseLong(first[1]),
        Long.parseLong(first[2]),
        initialCausalLength,
        parked,
        Duration.ofSeconds(Long.parseLong(first[3])),
        members,
        loadRemovals(),
        new Quorum(
            numbers[0],
            numbers[1],
            numbers[2],
            numbers[3],
            fields(shared[1]).map(ActorId::parse).toList()),
        new GcLimits(numbers[4], numbers[5], numbers[6], holds));
  }
}
