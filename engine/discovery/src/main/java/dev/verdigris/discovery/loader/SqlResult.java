package dev.verdigris.discovery.loader;

import dev.verdigris.discovery.catalog.CatalogEditor;
import dev.verdigris.discovery.catalog.MemoryCatalog;
import dev.verdigris.discovery.catalog.MissingRows;
import dev.verdigris.discovery.definition.InvalidDefinitionException;
import dev.verdigris.discovery.definition.SqlInstanceParser;
import dev.verdigris.discovery.environment.Environment;
import dev.verdigris.discovery.environment.ResultListener;
import dev.verdigris.discovery.environment.SkippedRows;
import dev.verdigris.discovery.model.Instance;
import dev.verdigris.discovery.model.NodeView;
import dev.verdigris.discovery.model.Service;
import dev.verdigris.discovery.model.SqlInstance;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// The instances that one subscription to a query has returned. A service that does not fit in the
/// catalog's memory is omitted as a whole. Confined to the queue of [SqlServices].
final class SqlResult {
  private static final System.Logger LOG = Environment.logger(SqlServices.class);

  /// The entries that this class keeps for a row, besides the instance.
  private static final int ROW_BYTES = 200;

  /// Chooses among rows with the same key. All nodes agree, whatever order their rows arrived in.
  private static final Comparator<Row> PRECEDENCE =
      Comparator.<Row, String>comparing(row -> row.service().name())
          .thenComparingInt(row -> row.service().port())
          .thenComparing(row -> row.service().address())
          .thenComparing(row -> row.instance.toString())
          .thenComparingLong(Row::id);

  /// @param isPrepaid whether it replaces an instance of the previous result, whose memory is counted
  private record Row(Long id, InstanceKey key, SqlInstance instance, boolean isPrepaid) {
    Service service() {
      return instance.service();
    }

    long bytes() {
      return ROW_BYTES + CatalogEditor.instanceBytes(service(), List.of());
    }
  }

  private final MemoryCatalog catalog;
  private final SqlInstanceParser parser;
  private final LongConsumer onBytesChanged;
  private final SkippedRows skipped;
  private final Map<Long, Row> rowsById = new HashMap<>();
  private final Map<InstanceKey, Row> chosen = new HashMap<>();

  /// The rows that yield to the chosen one with the same key.
  private final Map<InstanceKey, TreeSet<Row>> duplicates = new HashMap<>();

  /// By the [bit][MissingRows#bit] of the service.
  private final Map<Integer, Set<Long>> rowIdsByService = new HashMap<>();

  private final BitSet omitted = new BitSet();
  private int omittedCount;
  private long bytes;
  private long prepaidBytes;

  /// Null until the first call of [#takeChanged].
  private @Nullable Set<InstanceKey> changed;

  /// @param onBytesChanged receives the estimated size of the rows, to count it as the catalog's. Until
  ///     the result is complete, that is only what they add to the previous result
  /// @throws InvalidDefinitionException if the columns are wrong
  SqlResult(String query, List<String> columns, MemoryCatalog catalog, LongConsumer onBytesChanged)
      throws InvalidDefinitionException {
    this.catalog = catalog;
    this.parser = new SqlInstanceParser(query, columns);
    this.onBytesChanged = onBytesChanged;
    this.skipped = new SkippedRows(LOG, "skipping a row of SQL services name=" + query);
  }

  void apply(ResultListener.Row change) {
    remove(change.id());
    skipped.remove(change.id());
    List<@Nullable String> values = change.values();
    if (values == null) {
      return;
    }
    try {
      if (change.hasBlob()) {
        throw new InvalidDefinitionException("a value is a BLOB; convert it to text");
      }
      SqlInstanceParser.Parsed parsed = parser.parse(values);
      add(change.id(), parsed.node(), parsed.instance());
    } catch (InvalidDefinitionException invalid) {
      skipped.add(change.id(), values, String.valueOf(invalid.getMessage()));
    }
  }

  private void add(Long id, String node, SqlInstance given) {
    String name = given.service().name();
    int service = MissingRows.bit(name);
    if (omitted.get(service)) {
      return;
    }
    var key = new InstanceKey(node, given.service().id());
    Instance listed = catalog.instance(node, key.id());
    SqlInstance instance = // After a new subscription, most instances are equal.
        listed != null && listed.service().equals(given.service())
            ? new SqlInstance(given.query(), listed.service(), given.status())
            : given;
    boolean isPrepaid =
        changed == null
            && listed != null
            && given.query().equals(listed.query())
            && !chosen.containsKey(key);
    var row = new Row(id, key, instance, isPrepaid);
    rowsById.put(id, row);
    rowIdsByService.computeIfAbsent(service, _ -> new HashSet<>()).add(id);
    Row rival = chosen.putIfAbsent(key, row);
    if (rival != null) {
      TreeSet<Row> all = duplicates.computeIfAbsent(key, _ -> new TreeSet<>(PRECEDENCE));
      all.addAll(List.of(rival, row));
      chosen.put(key, all.removeFirst());
    }
    count(row, 1);
    if (!isPrepaid && !catalog.hasRoom(catalog.service(name).isEmpty())) {
      omit(service);
    }
  }

  private void omit(int service) {
    omitted.set(service);
    omittedCount++;
    List.copyOf(Objects.requireNonNull(rowIdsByService.get(service))).forEach(this::remove);
  }

  private void remove(Long id) {
    Row row = rowsById.remove(id);
    if (row == null) {
      return;
    }
    rowIdsByService.computeIfPresent(
        MissingRows.bit(row.service().name()),
        (_, ids) -> ids.remove(id) && ids.isEmpty() ? null : ids);
    TreeSet<Row> others = duplicates.get(row.key);
    if (others == null) {
      chosen.remove(row.key);
    } else {
      if (!others.remove(row)) {
        chosen.put(row.key, others.removeFirst());
      }
      duplicates.remove(row.key, Set.of());
    }
    count(row, -1);
  }

  private void count(Row row, int sign) {
    if (changed != null) {
      changed.add(row.key);
    }
    bytes += sign * row.bytes();
    prepaidBytes += row.isPrepaid ? sign * row.bytes() : 0;
    onBytesChanged.accept(changed == null ? bytes - prepaidBytes : bytes);
  }

  /// Returns the keys whose rows have changed since the last call, or all keys at the first call.
  /// Logs the rows that cannot be served, which only a complete result shows.
  Set<InstanceKey> takeChanged() {
    Set<InstanceKey> keys = changed == null ? new LinkedHashSet<>(chosen.keySet()) : changed;
    changed = new LinkedHashSet<>();
    for (InstanceKey key : keys) {
      if (duplicates.containsKey(key)) {
        skipped.log(
            List.of(key.node(), key.id()),
            "another row has the same node and id; make the id unique on its node");
      } else if (chosen.containsKey(key)) {
        logIfNodeIsUnknown(key);
      }
    }
    return keys;
  }

  /// A lookup of a node ignores case, but a row belongs only to the node that is spelled like it.
  private void logIfNodeIsUnknown(InstanceKey key) {
    NodeView node = catalog.node(key.node());
    if (node == null || !node.name().equals(key.node())) {
      skipped.log(
          List.of(key.node(), key.id()),
          node == null
              ? "the catalog has no node with this name yet"
              : "the catalog spells this node " + node.name());
    }
  }

  @Nullable SqlInstance get(InstanceKey key) {
    Row row = chosen.get(key);
    return row == null ? null : row.instance;
  }

  /// Returns the omitted services. The set only grows, and [#omittedCount] with it.
  BitSet omitted() {
    return omitted;
  }

  int omittedCount() {
    return omittedCount;
  }

  long bytes() {
    return bytes;
  }

  int instanceCount() {
    return chosen.size();
  }

  int invalidRowCount() {
    return skipped.count() + rowsById.size() - chosen.size();
  }
}
