package dev.verdigris.discovery.queries;

import dev.verdigris.component.Component;
import dev.verdigris.discovery.catalog.Catalog;
import dev.verdigris.discovery.definition.InvalidDefinitionException;
import dev.verdigris.discovery.definition.Json;
import dev.verdigris.discovery.definition.QueryDefinition;
import dev.verdigris.discovery.runtime.BugReporter;
import dev.verdigris.discovery.runtime.Worker;
import dev.verdigris.discovery.tables.CatalogRows;
import dev.verdigris.live.KeyFeed;
import dev.verdigris.net.FailureReason;
import dev.verdigris.node.lifecycle.NodeStoppingException;
import dev.verdigris.node.runtime.NodeContext;
import dev.verdigris.schema.SchemaText;
import dev.verdigris.store.Deadline;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Writes the table of prepared queries, and follows it. Thread-safe.
///
/// The merge rule ignores time. So each write adds a row with its time in the key, and deletes the
/// rows that it replaces. The latest row of an ID counts, and one without a definition is a deletion.
public final class QueryStore implements AutoCloseable {
  public static final SchemaText SCHEMA =
      new SchemaText(
          "the table for prepared queries",
          """
          CREATE TABLE discovery_queries (
            id TEXT NOT NULL,
            written INTEGER NOT NULL,
            definition TEXT NOT NULL DEFAULT '',
            PRIMARY KEY (id, written)
          ) WITHOUT ROWID;
          """);

  private static final System.Logger LOG = Component.logger(QueryStore.class);
  private static final int QUERIES_MAX = 2000;
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  /// A deletion is kept this long, so that it wins over an earlier write from across a partition.
  private static final Duration DELETION_RETENTION = Duration.ofDays(7);

  private record Stored(String id, long written, String definition) {}

  private final NodeContext node;
  private final Catalog catalog;
  private final Worker worker = new Worker("discovery-queries", new BugReporter());
  private final Runnable wake = worker.coalescing(this::refresh);
  private final Set<Runnable> watchers = ConcurrentHashMap.newKeySet();
  private volatile QueryIndex current = QueryIndex.EMPTY;

  // Confined to the worker.
  private @Nullable KeyFeed updates;
  private Map<Stored, Optional<PreparedQuery>> parsed = Map.of();

  public QueryStore(NodeContext node, Catalog catalog) {
    this.node = node;
    this.catalog = catalog;
  }

  public void start() {
    worker.run(this::refresh);
  }

  public QueryIndex current() {
    return current;
  }

  /// @param listener is called after each change, must not block, and must differ from the others
  public Catalog.Watch watch(Runnable listener) {
    watchers.add(listener);
    return () -> watchers.remove(listener);
  }

  /// Creates or replaces a query or, without a definition, deletes it. Blocks until [#current] has
  /// the change.
  public synchronized void write(String id, @Nullable QueryDefinition definition)
      throws InvalidDefinitionException {
    if (definition != null) {
      PreparedQuery.of(id, 0, definition);
      PreparedQuery other = current.named(definition.name());
      if (other != null
          && !other.id().equals(id)
          && (definition.template() != null || !definition.name().isEmpty())) {
        throw new InvalidDefinitionException(
            "the query " + other.id() + " has the name \"" + definition.name() + "\" already");
      } else if (current.withId(id) == null && current.all().size() >= QUERIES_MAX) {
        throw new InvalidDefinitionException(
            "there are " + QUERIES_MAX + " queries already; delete some, or use a template");
      }
    }
    String json = definition == null ? "" : definition.toJson();
    long now = System.currentTimeMillis() * 1000;
    node.store()
        .transact(
            Deadline.after(TIMEOUT),
            session -> {
              var rows = new CatalogRows(session::prepare);
              rows.execute(
                  "INSERT INTO discovery_queries (id, written, definition) SELECT ?1, max(?2,"
                      + " coalesce(max(written), 0) + 1), ?3 FROM discovery_queries WHERE id = ?1",
                  id,
                  now,
                  json);
              rows.execute(
                  "DELETE FROM discovery_queries AS old WHERE (definition = '' AND written < ?) OR"
                      + " EXISTS (SELECT 1 FROM discovery_queries WHERE id = old.id AND written >"
                      + " old.written)",
                  now - DELETION_RETENTION.toMillis() * 1000);
              return true;
            });
    worker.run(this::refresh);
  }

  private void refresh() {
    try {
      if (updates == null) {
        updates = node.liveQueries().follow(List.of("discovery_queries"), wake);
      }
      if (updates.take(Integer.MAX_VALUE) == null) { // The whole table is read below.
        stopFollowing();
        worker.schedule(RETRY_DELAY, wake);
      }
      load(
          node.store()
              .query(
                  Deadline.after(TIMEOUT),
                  session ->
                      new CatalogRows(session::prepare)
                          .query(
                              "SELECT id, max(written) AS time, substr(definition, 1, ?) AS text"
                                  + " FROM discovery_queries GROUP BY id HAVING text <> '' ORDER BY"
                                  + " time, id LIMIT ?",
                              row ->
                                  new Stored(
                                      row.requireText(0), row.columnLong(1), row.requireText(2)),
                              QueryDefinition.CHARS_MAX,
                              2 * QUERIES_MAX)));
    } catch (NodeStoppingException stopping) {
      throw stopping;
    } catch (RuntimeException failure) {
      LOG.log(
          Level.WARNING, "cannot read the prepared queries reason={0}", FailureReason.of(failure));
      worker.schedule(RETRY_DELAY, wake);
    }
  }

  private void load(List<Stored> rows) {
    var next = new LinkedHashMap<Stored, Optional<PreparedQuery>>();
    rows.forEach(
        row -> next.put(row, Objects.requireNonNullElseGet(parsed.get(row), () -> parse(row))));
    if (!next.keySet().equals(parsed.keySet()) || current.equals(QueryIndex.EMPTY)) {
      parsed = next;
      current =
          new QueryIndex(
              next.values().stream().flatMap(Optional::stream).toList(), catalog.nextIndex());
      watchers.forEach(Runnable::run);
    }
  }

  private static Optional<PreparedQuery> parse(Stored row) {
    try {
      return Optional.of(
          PreparedQuery.of(row.id, row.written, QueryDefinition.parse(Json.parse(row.definition))));
    } catch (InvalidDefinitionException invalid) {
      LOG.log(
          Level.WARNING,
          "skipped a prepared query id={0} reason={1}",
          row.id,
          invalid.getMessage());
      return Optional.empty();
    }
  }

  private void stopFollowing() {
    if (updates != null) {
      updates.close();
      updates = null;
    }
  }

  @Override
  public void close() {
    worker.close(this::stopFollowing);
  }
}
