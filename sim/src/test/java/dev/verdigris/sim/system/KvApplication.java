package dev.verdigris.sim.system;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.verdigris.discovery.tables.CatalogTables;
import dev.verdigris.discovery.tables.KvWrites;
import dev.verdigris.sim.Endpoint;
import dev.verdigris.store.LocalSession;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/// Puts and deletes a few keys of the KV store from any host.
final class KvApplication {
  static final String TABLE =
      CatalogTables.SCHEMA.substring(
          CatalogTables.SCHEMA.indexOf("CREATE TABLE " + CatalogTables.KV));

  private static final int KEYS = 6;

  private final Clients clients;
  private final TrackedTable table;
  private final Set<String> deletedKeys = new TreeSet<>();

  KvApplication(Clients clients) {
    this.clients = clients;
    table = clients.track(new TrackedTable(CatalogTables.KV, "key", Map.of("value", "value")));
  }

  void write(Endpoint node, RandomGenerator random) {
    int number = random.nextInt(KEYS);
    String prefix = "app" + number / 2 + "/";
    String key = prefix + number;
    Set<String> before = table.read(node).byKey().keySet();
    switch (random.nextInt(8)) {
      case 0 -> {
        before.stream().filter(each -> each.startsWith(prefix)).forEach(deletedKeys::add);
        send(node, "delete " + prefix + "*", each -> KvWrites.deletePrefix(each::prepare, prefix));
      }
      case 1 -> {
        deletedKeys.add(key);
        Write write =
            send(node, "delete " + key, each -> KvWrites.delete(each::prepare, key)).write();
        if (write != null && !before.contains(key)) {
          table.history().recordDeletion(write, key);
        }
      }
      default -> {
        String value = clients.newValue();
        send(
            node,
            "put " + key + " " + value,
            each -> KvWrites.put(each::prepare, key, value.getBytes(UTF_8), 0));
      }
    }
  }

  private Clients.Result send(Endpoint node, String request, Consumer<LocalSession> work) {
    return clients.recordChanges(
        node, List.of(table), () -> clients.record(node, "kv " + request, node.transact(work)));
  }

  /// A node may keep the last value only of a key that a client has deleted, and that does not exist now.
  void judge(Endpoint node) {
    Set<String> existing = table.read(node).byKey().keySet();
    for (String key : node.deletedKeys()) {
      if (!deletedKeys.contains(key) || existing.contains(key)) {
        throw new Violation(
            Violation.Rule.WRITES_SURVIVE,
            node + " keeps an old value of the key " + key + ", which is not deleted");
      }
    }
  }
}
