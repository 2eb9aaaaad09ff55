package dev.verdigris.migration;

import dev.verdigris.client.Statement;
import dev.verdigris.json.JsonTrees;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The node's keys and what imports have recorded of them, from one snapshot.
record NodeKeys(Map<String, String> hashes, Map<String, ImportPlan.Recorded> recorded) {
  private static final String ALL =
      """
      SELECT key, lower(hex(value)), flags, NULL FROM discovery_kv
      UNION ALL SELECT name, hash, source, kind FROM consul_imports WHERE kind = ?1 OR kind GLOB ?2 || '*'
      """;

  private static final String SOME =
      """
      WITH wanted (id) AS (SELECT value FROM json_each(?3))
      SELECT key, lower(hex(value)), flags, NULL FROM discovery_kv WHERE key IN (SELECT id FROM wanted)
      UNION ALL SELECT name, hash, source, kind FROM consul_imports WHERE kind = ?1 AND name IN (SELECT id FROM wanted)
      UNION ALL SELECT name, hash, source, kind FROM consul_imports WHERE kind IN (SELECT ?2 || id FROM wanted)
      """;

  static NodeKeys readAll(LocalNode node) {
    return query(node, Statement.of(ALL, Keys.KIND, ImportLedger.RECEIPT));
  }

  static NodeKeys read(LocalNode node, Collection<String> keys) {
    return query(
        node,
        Statement.of(SOME, Keys.KIND, ImportLedger.RECEIPT, JsonTrees.toText(List.copyOf(keys))));
  }

  private static NodeKeys query(LocalNode node, Statement query) {
    var keys = new NodeKeys(new HashMap<>(), new HashMap<>());
    node.query(query, keys::add);
    return keys;
  }

  /// The keys arrive first. A receipt for a key's value overrides the key's own row.
  private void add(List<@Nullable Object> row) {
    String name = String.valueOf(row.get(0));
    if (!(row.get(3) instanceof String kind)) {
      hashes.put(name, Keys.Entry.ofRow(row).hash());
      return;
    }
    String source = String.valueOf(row.get(2)).intern();
    if (kind.equals(Keys.KIND)) {
      recorded.putIfAbsent(name, new ImportPlan.Recorded(source, String.valueOf(row.get(1))));
    } else {
      String key = kind.substring(ImportLedger.RECEIPT.length());
      if (name.equals(hashOf(key))) {
        recorded.put(key, new ImportPlan.Recorded(source, name));
      }
    }
  }

  /// Returns an empty string if the key does not exist.
  String hashOf(String key) {
    return hashes.getOrDefault(key, "");
  }

  /// Returns whether an import, and no client, has last written or deleted the key.
  boolean isImported(String key) {
    ImportPlan.Recorded last = recorded.get(key);
    return hashOf(key).equals(last == null ? "" : last.hash());
  }
}
