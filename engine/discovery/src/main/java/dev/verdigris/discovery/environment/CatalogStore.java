package dev.verdigris.discovery.environment;

import dev.verdigris.discovery.tables.CatalogKey;
import dev.verdigris.discovery.tables.CatalogRows;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.store.LocalTable;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The node's database and its file of registrations.
public interface CatalogStore {
  /// A transaction on the catalog's tables.
  interface Transaction<T> {
    /// @throws Exception to roll back
    T run(CatalogRows rows) throws Exception;
  }

  /// The keys of the rows that local and remote transactions touch. Confined to one task queue.
  interface Changes extends AutoCloseable {
    /// Returns the changes since the last call, or null if some were lost, for example because one
    /// transaction touched too many rows. The caller must then subscribe again and read everything.
    @Nullable Batch take();

    @Override
    void close();
  }

  /// @param keys the touched rows of the catalog's own tables
  /// @param importedNodes the nodes whose rows in the tables of Consul sync were touched
  record Batch(Set<CatalogKey> keys, Set<String> importedNodes) {}

  /// A live query that reports to a [ResultListener].
  interface Follower extends AutoCloseable {
    /// Does not wait, so the listener may still get a call.
    @Override
    void close();
  }

  /// Opens a read connection, which the caller closes.
  Connection openReader();

  /// Runs a query on a shared read connection, for a caller that rarely reads.
  <T> T read(Function<CatalogRows, T> query);

  /// Opens the database that stores this node's registrations, which the caller closes.
  Connection openRegistrations() throws IOException;

  /// Blocks until the commits to the file of registrations would survive a power failure.
  void syncRegistrations() throws IOException;

  /// Does the same for the transactions that [#write] has completed.
  void syncRows() throws IOException;

  /// Starts a transaction, and returns at once. The result fails with a
  /// [dev.verdigris.store.StoreException] if the writer is busy for longer than `timeout`.
  <T> CompletableFuture<T> write(Duration timeout, Transaction<T> transaction);

  /// Does the same as [#write] for all rows of a local table.
  CompletableFuture<Boolean> replaceLocalRows(LocalTable table, List<List<@Nullable Object>> rows);

  /// @param wake called on any thread when [Changes#take] has more to return
  /// @throws IOException if the node cannot follow the tables now
  Changes subscribe(boolean includesImported, Runnable wake) throws IOException;

  /// Starts to follow a query, and returns at once. A query that fails is run again until it is closed.
  Follower follow(String sql, ResultListener listener);
}
