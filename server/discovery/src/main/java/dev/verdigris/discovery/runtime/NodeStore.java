package dev.verdigris.discovery.runtime;

import dev.verdigris.discovery.environment.CatalogStore;
import dev.verdigris.discovery.environment.ResultListener;
import dev.verdigris.discovery.tables.CatalogKey;
import dev.verdigris.discovery.tables.CatalogRows;
import dev.verdigris.discovery.tables.CatalogTables;
import dev.verdigris.live.KeyFeed;
import dev.verdigris.live.SubscriptionRejectedException;
import dev.verdigris.node.runtime.NodeContext;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.OpenMode;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.LocalTable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The [CatalogStore] of a real node. Each write waits on a virtual thread of its own.
record NodeStore(NodeContext node, Path registrationFile) implements CatalogStore {
  private static final Map<String, CatalogKey.Kind> KINDS =
      Map.of(
          CatalogTables.NODES, CatalogKey.Kind.NODE,
          CatalogTables.SERVICES, CatalogKey.Kind.SERVICE,
          CatalogTables.DEREGISTRATIONS, CatalogKey.Kind.SERVICE,
          CatalogTables.CHECKS, CatalogKey.Kind.CHECK);

  /// Further keys wait in the feed, where they are packed and their memory is counted.
  private static final int KEYS_PER_BATCH_MAX = 10_000;

  private static final Duration READ_TIMEOUT = Duration.ofSeconds(5);

  @Override
  public Connection openReader() {
    return node.store().openReader();
  }

  @Override
  public Follower follow(String sql, ResultListener listener) {
    return QueryFollower.start(node.liveQueries(), sql, listener);
  }

  @Override
  public <T> T read(Function<CatalogRows, T> query) {
    return node.store()
        .query(
            Deadline.after(READ_TIMEOUT),
            session -> query.apply(new CatalogRows(session::prepare)));
  }

  @Override
  public Connection openRegistrations() throws IOException {
    if (!Files.exists(registrationFile)
        && registrationFile.getFileSystem().supportedFileAttributeViews().contains("posix")) {
      Files.createFile(
          registrationFile,
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    }
    Connection connection = Connection.open(registrationFile, OpenMode.READ_WRITE_CREATE);
    try {
      connection.exec("PRAGMA locking_mode = EXCLUSIVE");
      connection.exec("PRAGMA journal_mode = WAL");
      connection.exec("PRAGMA synchronous = NORMAL"); // see syncRegistrations
      return connection;
    } catch (RuntimeException failure) {
      connection.close();
      throw failure;
    }
  }

  @Override
  public void syncRegistrations() throws IOException {
    syncWal(registrationFile);
  }

  @Override
  public void syncRows() throws IOException {
    syncWal(node.settings().storage().database());
  }

  /// Does what `synchronous = FULL` adds to a commit, but without occupying the connection. SQLite holds
  /// no POSIX lock on the write-ahead log, so closing the channel releases none.
  private static void syncWal(Path database) throws IOException {
    // SQLite creates the log next to the target of a symbolic link.
    Path wal = Path.of(database.toRealPath() + "-wal");
    try (FileChannel channel = FileChannel.open(wal, StandardOpenOption.WRITE)) {
      channel.force(false);
    }
  }

  @Override
  public <T> CompletableFuture<T> write(Duration timeout, Transaction<T> transaction) {
    return inBackground(() ->
        node.store()
            .<T, Exception>transact(
                Deadline.after(timeout),
                session -> transaction.run(new CatalogRows(session::prepare)))
            .value());
  }

  @Override
  public CompletableFuture<Boolean> replaceLocalRows(
      LocalTable table, List<List<@Nullable Object>> rows) {
    return inBackground(() -> {
      node.store().replaceLocalRows(table, rows);
      return true;
    });
  }

  private static <T> CompletableFuture<T> inBackground(Callable<T> work) {
    var result = new CompletableFuture<T>();
    Thread.ofVirtual()
        .name("discovery-rows")
        .start(() -> {
          try {
            result.complete(work.call());
          } catch (Exception failure) {
            result.completeExceptionally(failure);
          }
        });
    return result;
  }

  @Override
  public Changes subscribe(boolean includesImported, Runnable wake) throws IOException {
    var tables = new ArrayList<>(KINDS.keySet());
    if (includesImported) {
      tables.addAll(List.of(CatalogTables.IMPORTED_SERVICES, CatalogTables.IMPORTED_CHECKS));
    }
    try {
      return new CatalogChanges(node.liveQueries().follow(tables, wake));
    } catch (SubscriptionRejectedException rejected) {
      throw new IOException(rejected.getMessage(), rejected);
    }
  }

  private record CatalogChanges(KeyFeed feed) implements Changes {
    @Override
    public @Nullable Batch take() {
      List<KeyFeed.Key> keys = feed.take(KEYS_PER_BATCH_MAX);
      if (keys == null) {
        return null;
      }
      var batch = new Batch(new HashSet<>(), new HashSet<>());
      for (KeyFeed.Key key : keys) {
        List<String> columns = key.columns();
        CatalogKey.Kind kind = KINDS.get(key.table());
        if (kind == null) {
          batch.importedNodes().add(columns.getFirst());
        } else {
          String id = columns.size() > 1 ? CatalogRows.deregisteredInstance(columns.get(1)) : "";
          batch.keys().add(new CatalogKey(kind, columns.getFirst(), id));
        }
      }
      return batch;
    }

    @Override
    public void close() {
      feed.close();
    }
  }
}
