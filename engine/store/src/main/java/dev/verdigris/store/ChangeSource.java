package dev.verdigris.store;

import dev.verdigris.sqlite.Connection;
import java.util.function.Consumer;

/// What live queries need from the store: a feed of changed rows, and connections to read them.
///
/// The methods may be called from any thread.
public interface ChangeSource extends QueryExecutor {
  /// Starts a feed of the rows that transactions touch. It replaces the previous feed and runs
  /// until it is stopped.
  ///
  /// @param onStart runs on the calling thread once the feed has started, while writes are blocked,
  ///     so that it can take the initial read snapshot
  /// @throws StoreException if the store is closing or its queue is full
  Feed listen(FeedListener listener, Consumer<Feed> onStart);

  /// Opens a read-only connection. The caller closes it before the store.
  Connection openReader();

  /// Registers a reader that runs long queries on a connection from [#openReader]. If such a query
  /// prevents the write-ahead log from being truncated, it is logged and eventually interrupted.
  ///
  /// @param name identifies the reader in the log
  ReaderActivity addReader(String name);

  void removeReader(ReaderActivity activity);
}
