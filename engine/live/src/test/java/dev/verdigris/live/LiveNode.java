package dev.verdigris.live;

import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.schema.Permission;
import dev.verdigris.schema.SchemaText;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.LocalResult;
import dev.verdigris.store.database.Store;
import dev.verdigris.store.testing.TestStores;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;

/// A store with live queries, for tests. Its clock advances only through [#advanceClock].
final class LiveNode implements AutoCloseable {
  static final String SCHEMA =
      """
      CREATE TABLE tests(id INTEGER PRIMARY KEY NOT NULL, text TEXT);
      CREATE TABLE parent(id INTEGER PRIMARY KEY NOT NULL, name TEXT);
      CREATE TABLE child(id INTEGER PRIMARY KEY NOT NULL, parent_id INTEGER, name TEXT);
      CREATE TABLE wide(a BLOB NOT NULL, b TEXT NOT NULL, n, PRIMARY KEY (a, b));
      """;

  private final Path results;
  private final AtomicLong nanos = new AtomicLong();
  private final AtomicLong clockReads = new AtomicLong();
  private final Store store;
  private final LiveQueries live;

  LiveNode(Path directory, long actor) {
    this(directory, actor, LiveConfig.QUERIES_MAX_DEFAULT);
  }

  LiveNode(Path directory, long actor, int queriesMax) {
    this(directory, actor, queriesMax, LiveConfig.HISTORY_BYTES_MAX_DEFAULT);
  }

  LiveNode(Path directory, long actor, int queriesMax, long historyBytesMax) {
    this(directory, actor, queriesMax, historyBytesMax, false);
  }

  static LiveNode withSyncedChanges(Path directory, long actor) {
    return new LiveNode(
        directory,
        actor,
        LiveConfig.QUERIES_MAX_DEFAULT,
        LiveConfig.HISTORY_BYTES_MAX_DEFAULT,
        true);
  }

  private LiveNode(
      Path directory, long actor, int queriesMax, long historyBytesMax, boolean syncsChanges) {
    this.results = directory.resolve("live-" + actor);
    store = TestStores.open(directory.resolve(actor + ".db"), actor, List.of(SCHEMA));
    live =
        LiveQueries.open(
            store,
            new LiveConfig(
                results,
                queriesMax,
                LiveConfig.IDLE_TIMEOUT_DEFAULT,
                LiveConfig.CHANGE_RETENTION_DEFAULT,
                historyBytesMax,
                syncsChanges,
                () -> {
                  clockReads.incrementAndGet();
                  return nanos.get();
                }));
  }

  /// Returns a wait for another thread, with a timeout long enough for a heavily loaded machine.
  static ConditionFactory await() {
    return Awaitility.await().atMost(Duration.ofSeconds(60));
  }

  /// Returns the directory of the stored results.
  Path results() {
    return results;
  }

  Store store() {
    return store;
  }

  LiveQueries live() {
    return live;
  }

  /// Returns how often the clock has been read. Each step of the live thread reads it.
  long clockReads() {
    return clockReads.get();
  }

  void advanceClock(Duration time) {
    nanos.addAndGet(time.toNanos());
  }

  /// Runs the statements in one transaction.
  LocalResult<Boolean> write(String... statements) {
    return TestStores.write(store, statements);
  }

  Subscriber subscribe(String sql) {
    return subscribe(sql, Statement::expandedSql, new Start.Rows());
  }

  Subscriber subscribe(String sql, Function<Statement, String> expander, Start start) {
    return new Subscriber(live.subscribe(sql, expander, start));
  }

  Subscriber updates(String table) {
    return new Subscriber(live.updates(table));
  }

  void applySchema(String text) {
    store.applySchema(Deadline.NONE, List.of(text));
  }

  /// Replaces the schema, allowing destructive changes.
  void replaceSchema(String text) {
    store.applySchema(
        Deadline.NONE, SchemaText.all("schema", List.of(text)), Permission.DESTRUCTIVE);
  }

  Subscriber subscribeExisting(UUID id, Start start) {
    return new Subscriber(Objects.requireNonNull(live.subscribeExisting(id, start)));
  }

  /// Sends all of this node's versions to another node.
  void replicateTo(LiveNode other) {
    other.apply(changes());
  }

  /// Returns the changesets of all of this node's versions.
  List<Changeset> changes() {
    var changes = new ArrayList<Changeset>();
    long head = Objects.requireNonNull(store.versionVector().get(store.actor())).head().value();
    for (long version = 1; version <= head; version++) {
      store.readVersion(new DbVersion(version), changes::add);
    }
    return changes;
  }

  void apply(List<Changeset> changes) {
    TestStores.apply(store, changes);
  }

  @Override
  public void close() {
    live.close();
    store.close();
  }

  /// A subscriber that reads its stream as lines.
  final class Subscriber implements AutoCloseable {
    private final Subscription subscription;
    private final Semaphore woken = new Semaphore(1);

    Subscriber(Subscription subscription) {
      this.subscription = subscription;
    }

    Subscription subscription() {
      return subscription;
    }

    EventStream events() {
      return subscription.events();
    }

    /// Waits until all earlier commits are published, then returns the lines since the last call.
    List<String> lines() {
      live.awaitPublished();
      var lines = new ArrayList<String>();
      for (byte[] next = next(); next != null; next = next()) {
        lines.addAll(lines(next));
      }
      return lines;
    }

    /// Like [#lines], but with query durations replaced by 0.
    List<String> linesWithoutTimes() {
      return lines().stream()
          .map(line -> line.replaceFirst("\"time\":[^,}]*", "\"time\":0"))
          .toList();
    }

    byte @Nullable [] next() {
      return events().next(woken::release);
    }

    private static Stream<String> split(byte[] lines) {
      String text = new String(lines, StandardCharsets.UTF_8);
      if (!text.endsWith("\n")) {
        throw new AssertionError("incomplete line: " + text);
      }
      return text.lines();
    }

    private static List<String> lines(byte[] lines) {
      return split(lines).toList();
    }

    @Override
    public void close() {
      events().close();
    }
  }
}
