package dev.verdigris.crr.verify;

import dev.verdigris.crdt.Stamp;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.PackedKey;
import dev.verdigris.verify.Difference;
import dev.verdigris.verify.TableRef;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Persists the unrepaired differences as one string in `__vg_state`, so that a restart does not
/// make a node that may be wrong look healthy.
///
/// Each line has these fields: node, peer, table, number of key columns, key, kind, outcome, columns
/// and stamps. Actors, names and the key are hexadecimal, and lists are separated by commas.
public final class DivergenceTable {
  private static final HexFormat HEX = HexFormat.of();

  private DivergenceTable() {}

  public static void save(EngineSql sql, List<Difference> open) {
    sql.run("DELETE FROM __vg_state WHERE key = 'divergence'");
    if (!open.isEmpty()) {
      sql.get("INSERT INTO __vg_state VALUES ('divergence', ?1)")
          .bindText(1, open.stream().map(DivergenceTable::format).collect(Collectors.joining("\n")))
          .run();
    }
  }

  public static List<Difference> load(EngineSql sql) {
    String text = sql.state("divergence").firstOr("", row -> row.requireText(0));
    return text.lines().map(DivergenceTable::parse).toList();
  }

  private static String format(Difference open) {
    return String.join(
        " ",
        hex(open.node()),
        hex(open.peer()),
        hex(open.table().name()),
        Integer.toString(open.table().keyColumns()),
        HEX.formatHex(open.key().bytes()),
        open.kind().name(),
        open.outcome().name(),
        open.columns().stream().map(DivergenceTable::hex).collect(Collectors.joining(",")),
        open.stamps().stream()
            .map(stamp -> hex(stamp.site()) + ":" + stamp.version().value())
            .collect(Collectors.joining(",")));
  }

  private static Difference parse(String line) {
    String[] fields = line.split(" ", -1);
    return new Difference(
        actor(fields[0]),
        actor(fields[1]),
        new TableRef(name(fields[2]), Integer.parseInt(fields[3])),
        new PackedKey(HEX.parseHex(fields[4])),
        Difference.Kind.valueOf(fields[5]),
        items(fields[7]).map(DivergenceTable::name).toList(),
        items(fields[8])
            .map(stamp -> stamp.split(":", -1))
            .map(parts -> new Stamp(actor(parts[0]), new DbVersion(Long.parseLong(parts[1]))))
            .toList(),
        Difference.Outcome.valueOf(fields[6]));
  }

  private static Stream<String> items(String list) {
    return list.isEmpty() ? Stream.empty() : Arrays.stream(list.split(",", -1));
  }

  private static String hex(ActorId actor) {
    return HEX.formatHex(actor.toBytes());
  }

  private static String hex(String name) {
    return HEX.formatHex(name.getBytes(StandardCharsets.UTF_8));
  }

  private static ActorId actor(String hex) {
    return ActorId.ofBytes(HEX.parseHex(hex));
  }

  private static String name(String hex) {
    return new String(HEX.parseHex(hex), StandardCharsets.UTF_8);
  }
}
