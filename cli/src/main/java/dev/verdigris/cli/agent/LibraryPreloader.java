package dev.verdigris.cli.agent;

import dev.verdigris.net.QuicTransport;
import dev.verdigris.sqlite.SqliteLibrary;
import dev.verdigris.sqlite.SqliteUnavailableException;
import dev.verdigris.sqlite.UnpackDirectory;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CountDownLatch;

/// Loads SQLite and QUIC on a background thread while the node initializes logging and reads its
/// configuration.
///
/// If the libraries cannot be loaded from the temporary directory, the node later loads them from the
/// database directory.
///
/// @param loggingReady released once logging is initialized. A logger requested during
///     initialization would discard its messages
public record LibraryPreloader(Thread thread, CountDownLatch loggingReady) {
  public static LibraryPreloader start() {
    var loggingReady = new CountDownLatch(1);
    return new LibraryPreloader(
        Thread.ofPlatform()
            .name("library-preload")
            .daemon()
            .start(() -> {
              try {
                SqliteLibrary.prepare();
                loggingReady.await();
                UnpackDirectory.find(List.of(UnpackDirectory.temporary()));
                SqliteLibrary.load();
                var _ = QuicTransport.isAvailable();
              } catch (IOException | SqliteUnavailableException _) {
                // The node reports the error if loading fails again when it opens the database.
              } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
              }
            }),
        loggingReady);
  }

  public void markLoggingReady() {
    loggingReady.countDown();
  }

  /// Waits for the background thread, so that a process that exits immediately leaves no temporary
  /// files.
  public void await() {
    try {
      thread.join();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
