package dev.verdigris.cli;

import dev.verdigris.sqlite.SqliteLibrary;
import dev.verdigris.sqlite.SqliteUnavailableException;
import dev.verdigris.sqlite.UnpackFolder;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CountDownLatch;

/// Loads SQLite on a thread of its own while a node's log begins and its configuration is read.
///
/// Where the temporary folder does not do, the node itself loads it from beside its database.
///
/// @param log open once there is one: who asks for a logger while the first is made logs into the
///     void
record SqlitePreloader(Thread thread, CountDownLatch log) {
  static SqlitePreloader begin() {
    var log = new CountDownLatch(1);
    return new SqlitePreloader(
        Thread.ofPlatform()
            .name("sqlite-ahead")
            .daemon()
            .start(
                () -> {
                  try {
                    SqliteLibrary.prepare();
                    log.await();
                    UnpackFolder.find(List.of(UnpackFolder.temporary()));
                    SqliteLibrary.load();
                  } catch (IOException | SqliteUnavailableException _) {
                    // Said when the node opens its database, if that cannot load it either.
                  } catch (InterruptedException _) {
                    Thread.currentThread().interrupt();
                  }
                }),
        log);
  }

  void mayLog() {
    log.countDown();
  }

  /// Waits for it, so that a process which ends at once leaves no files behind.
  void await() {
    try {
      thread.join();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
