package dev.verdigris.sim.system;

import dev.verdigris.sim.Endpoint;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/// Writes tables without constraints. Hosts often write the same few keys. Other keys are inserted only once,
/// which leaves no doubt about the order of their insert and their deletion.
final class RoutingApplication {
  private static final int KEYS = 8;
  private static final int FIRST_UNIQUE_KEY = 100;
  private static final int LOT_ROWS_MIN = 150;
  private static final int LOT_ROWS_MAX = 900;

  /// A lot's number is its count of rows, plus a multiple of this.
  private static final int LOT_FACTOR = 1_000;

  private final Clients clients;
  private final TrackedTable service;
  private final TrackedTable lease;
  private final TrackedTable tag;
  private final TrackedTable piece;
  private int lots;
  private int uniqueKeys;

  RoutingApplication(Clients clients) {
    this.clients = clients;
    service =
        clients.track(
            new TrackedTable(
                "service",
                "id",
                Map.of("name", "nullif(name, '')", "note", "note", "zone", "zone")));
    lease = clients.track(new TrackedTable("lease", "id", Map.of("holder", "holder")));
    tag =
        clients.track(
            new TrackedTable("tag", "quote(host) || ', ' || quote(tag)", Map.of("tag", "tag")));
    // One row per lot. A lot with an odd number is never updated, so a node must never show a part
    // of it.
    piece =
        clients.track(
            new TrackedTable(
                "piece",
                "lot",
                Map.of(
                    "number",
                    "iif(lot %% 2 OR count(*) = lot %% %d, count(*), NULL)".formatted(LOT_FACTOR)),
                " GROUP BY lot"));
  }

  TrackedTable services() {
    return service;
  }

  Clients.Result write(Endpoint node, boolean waitsForReplicas, RandomGenerator random) {
    boolean isUnique = random.nextInt(3) == 0;
    int key = isUnique ? uniqueKey(node, random) : random.nextInt(KEYS);
    String statement = isUnique ? onUniqueKey(key, node, random) : onSharedKey(key, node, random);
    TrackedTable table =
        statement.contains("lease") ? lease : statement.contains("service") ? service : tag;
    Rows before = table.read(node);
    Clients.Result result =
        clients.record(node, statement, node.execute(List.of(statement), waitsForReplicas));
    if (result.write() != null && statement.startsWith("REPLACE")) {
      table.history().recordReplacement(result.write(), before, table.read(node), "" + key);
    } else if (result.write() != null) {
      table.history().record(result.write(), before, table.read(node), List.of());
    }
    return result;
  }

  private String onSharedKey(int key, Endpoint node, RandomGenerator random) {
    String value = "'" + clients.newValue() + "'";
    boolean hasZones = service.columnsOn(node).contains("zone");
    String column = Choices.anyOf(List.of("name", "note", hasZones ? "zone" : "note"), random);
    String insert = "INTO service (id, name, note) VALUES (%d, %s, %2$s)".formatted(key, value);
    return switch (random.nextInt(hasZones ? 12 : 11)) {
      case 0, 1, 2 -> "INSERT " + insert + " ON CONFLICT DO UPDATE SET name = excluded.name";
      case 3 -> "REPLACE " + insert;
      case 4, 5 -> "UPDATE service SET %s = %s WHERE id = %d".formatted(column, value, key);
      case 6 ->
          "UPDATE service SET %s = %s WHERE id BETWEEN %d AND %d"
              .formatted(column, value, key, KEYS);
      case 7, 8 -> "DELETE FROM service WHERE id = " + key;
      case 9 -> "INSERT OR IGNORE INTO tag VALUES ('h', 't%d')".formatted(key / 2);
      case 10 -> "DELETE FROM tag WHERE tag = 't%d'".formatted(key / 2);
      default -> "REPLACE INTO lease VALUES (%d, %s)".formatted(key, value);
    };
  }

  private String onUniqueKey(int key, Endpoint node, RandomGenerator random) {
    String value = "'" + clients.newValue() + "'";
    if (node.query("SELECT 1 FROM service WHERE id = " + key).isEmpty()) {
      return "INSERT INTO service (id, name, note) VALUES (%d, %s, %2$s)".formatted(key, value);
    }
    return random.nextInt(3) == 0
        ? "UPDATE service SET name = %s WHERE id = %d".formatted(value, key)
        : "DELETE FROM service WHERE id = " + key;
  }

  /// Returns a new key, or one that the node has and that was inserted only once.
  private int uniqueKey(Endpoint node, RandomGenerator random) {
    List<String> existing = node.texts("SELECT id FROM service WHERE id >= " + FIRST_UNIQUE_KEY);
    return existing.isEmpty() || random.nextBoolean()
        ? FIRST_UNIQUE_KEY + uniqueKeys++
        : Integer.parseInt(Choices.anyOf(existing, random));
  }

  /// Writes a row, whatever rows the node has.
  Clients.Result writeProbe(Endpoint node) {
    String statement =
        "INSERT INTO service (id, name) VALUES (%d, '%s') ON CONFLICT DO UPDATE SET name = excluded.name"
            .formatted(KEYS + node.host(), clients.newValue());
    return clients.recordChanges(
        node,
        List.of(service),
        () -> clients.record(node, statement, node.execute(List.of(statement), true)));
  }

  /// Inserts or updates more rows than one message has space for.
  void writeLargeTransaction(Endpoint node, RandomGenerator random) {
    int rows = random.nextInt(LOT_ROWS_MIN, LOT_ROWS_MAX);
    String statement =
        lots > 0 && random.nextInt(3) == 0
            ? "UPDATE piece SET body = '%s' WHERE lot %% 2 = 0 AND number %% %d = 0"
                .formatted(clients.newValue(), random.nextInt(1, 3))
            : """
            WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < %d) \
            INSERT INTO piece SELECT %d, i, 'one piece of a large transaction' FROM n\
            """
                .formatted(rows, ++lots * LOT_FACTOR + rows);
    clients.recordChanges(node, List.of(piece), () -> clients.execute(node, List.of(statement)));
  }
}
