package dev.verdigris.migration;

import static dev.verdigris.admin.JsonFields.objects;
import static dev.verdigris.admin.JsonFields.text;

import dev.verdigris.client.Statement;
import dev.verdigris.json.JsonTrees;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The table `consul_imports`, which records what imports have copied, and from where. Not thread-safe.
///
/// A key's row commits with the key, so that other imports see both or neither. Any other row is written
/// after its item. If that is interrupted, the next import finds both sides equal.
final class ImportLedger {
  private static final int BATCH_ROWS = 2_000;

  /// The kind of the rows that assign the ID of a Consul server to its source.
  private static final String SERVER = "server";

  /// The kind of the rows whose names are the prefixes of keys that are not imported.
  private static final String EXCLUDED = "excluded";

  /// The kind of the row that has the index up to which take-overs have followed a source's keys.
  private static final String INDEX = "index";

  /// With a key, the kind of its receipts, whose names are the hashes of imported values. After concurrent
  /// imports, a key and its own row can have different winners. Receipts do not overwrite each other.
  static final String RECEIPT = "receipt:";

  private final LocalNode node;
  private final String source;
  private final List<String> servers;
  private final List<List<String>> pending = new ArrayList<>();

  private ImportLedger(LocalNode node, String source, List<String> servers) {
    this.node = node;
    this.source = source;
    this.servers = servers;
  }

  /// A Consul cluster has no ID, and many are named `dc1`. So it is recognized by any of its servers.
  static ImportLedger open(LocalNode node, ConsulAgent consul) throws IOException {
    List<String> servers =
        objects(consul.api().get("catalog/service/consul")).stream()
            .map(each -> text(each, "ID"))
            .filter(id -> !id.isEmpty())
            .sorted()
            .toList();
    if (servers.isEmpty()) {
      throw new MigrationException("Consul's catalog lists no server yet; try again");
    }
    Map<String, ImportPlan.Recorded> known = read(node, SERVER);
    String source =
        servers.stream()
            .flatMap(id -> Stream.ofNullable(known.get(id)))
            .map(ImportPlan.Recorded::source)
            .findFirst()
            .orElse(consul.datacenter() + "/" + servers.getFirst().split("-", 2)[0]);
    return new ImportLedger(node, source, servers);
  }

  static Set<String> excludedPrefixes(LocalNode node) {
    return read(node, EXCLUDED).keySet();
  }

  static Map<String, ImportPlan.Recorded> read(LocalNode node, String kind) {
    var recorded = new HashMap<String, ImportPlan.Recorded>();
    node.query(
        Statement.of("SELECT name, source, hash FROM consul_imports WHERE kind = ?", kind),
        row ->
            recorded.put(
                String.valueOf(row.get(0)),
                new ImportPlan.Recorded(
                    String.valueOf(row.get(1)).intern(), String.valueOf(row.get(2)))));
    return recorded;
  }

  String source() {
    return source;
  }

  /// Records the present servers, and the prefixes that this and all later imports exclude.
  void begin(Collection<String> excludedPrefixes) {
    servers.forEach(id -> record(SERVER, id, "-"));
    excludedPrefixes.forEach(prefix -> record(EXCLUDED, prefix, "-"));
    flush();
  }

  /// @param hash null if the item is deleted
  void record(String kind, String name, @Nullable String hash) {
    pending.add(List.of(kind, name, hash == null ? "" : hash));
    if (pending.size() >= BATCH_ROWS) {
      flush();
    }
  }

  /// Returns the highest index of Consul whose keys a take-over has copied, or 0.
  long followedIndex() {
    ImportPlan.Recorded row = read(node, INDEX).get(source);
    return row == null ? 0 : Long.parseLong(row.hash());
  }

  void recordFollowedIndex(long index) {
    record(INDEX, source, Long.toString(index));
    flush();
  }

  /// See [Dataset.Outcomes#commit].
  void commit(Statement change, Map<String, String> hashes, Collection<String> replaced) {
    hashes.forEach((key, hash) -> pending.add(List.of(Keys.KIND, key, hash)));
    replaced.forEach(
        key -> pending.add(List.of(RECEIPT + key, Objects.requireNonNull(hashes.get(key)), "-")));
    node.execute(Stream.concat(Stream.of(change), takePending().stream()).toList());
  }

  void flush() {
    if (!pending.isEmpty()) {
      node.execute(takePending());
    }
  }

  private List<Statement> takePending() {
    String rows = JsonTrees.toText(pending);
    pending.clear();
    return List.of(
        Statement.of(
            """
            DELETE FROM consul_imports WHERE kind IN (
              SELECT ?2 || (value ->> 1) FROM json_each(?1) WHERE value ->> 0 = ?3)
            """,
            rows,
            RECEIPT,
            Keys.KIND),
        Statement.of(
            """
            INSERT INTO consul_imports (kind, name, source, hash)
            SELECT value ->> 0, value ->> 1, ?2, value ->> 2 FROM json_each(?1) WHERE value ->> 2 <> ''
            ON CONFLICT DO UPDATE SET source = excluded.source, hash = excluded.hash
            WHERE (source, hash) <> (excluded.source, excluded.hash)
            """,
            rows,
            source),
        Statement.of(
            """
            DELETE FROM consul_imports WHERE (kind, name) IN (
              SELECT value ->> 0, value ->> 1 FROM json_each(?) WHERE value ->> 2 = '')
            """,
            rows));
  }
}
