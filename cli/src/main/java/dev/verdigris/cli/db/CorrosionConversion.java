package dev.verdigris.cli.db;

import dev.verdigris.cli.support.CommandFailedException;
import dev.verdigris.importer.ImportException;
import dev.verdigris.importer.ImportProgress;
import dev.verdigris.importer.InPlaceImport;
import dev.verdigris.model.Timestamp;
import dev.verdigris.node.storage.DatabaseFiles;
import dev.verdigris.node.storage.DatabaseLock;
import dev.verdigris.node.storage.NativeLibraries;
import dev.verdigris.node.storage.Stores;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.database.SnapshotFile;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Converts a node's Corrosion database in place, for `corrosion agent` and `import --in-place`.
public final class CorrosionConversion {
  private static final Duration LOG_INTERVAL = Duration.ofSeconds(2);

  private CorrosionConversion() {}

  /// Converts the database if it is Corrosion's, and logs the progress.
  ///
  /// @param status also receives the progress
  public static void runIfNeeded(Path database, Consumer<String> status) throws IOException {
    if (!Files.isRegularFile(database)) {
      return;
    }
    try (DatabaseLock _ = DatabaseLock.acquire(database)) {
      NativeLibraries.prepare(database);
      if (!isCorrosionDatabase(database)) {
        return;
      }
      System.Logger log = System.getLogger(CorrosionConversion.class.getName());
      log.log(Level.INFO, "converting a Corrosion database path={0}", database);
      InPlaceImport.Result result = convert(database, new ProgressLog(log, status));
      for (String note : result.report().notes()) {
        log.log(Level.INFO, "conversion note text={0}", note);
      }
      log.log(
          Level.INFO,
          "converted the Corrosion database rows={0} original={1}",
          Long.toString(result.report().rows()),
          result.original());
    }
  }

  private static boolean isCorrosionDatabase(Path database) {
    try {
      return SnapshotFile.isCorrosionDatabase(database);
    } catch (SqliteException _) {
      return false; // The node reports the error when it opens the file.
    }
  }

  /// The caller must hold the [DatabaseLock].
  static InPlaceImport.Result convert(Path database, ImportProgress progress) throws IOException {
    try {
      InPlaceImport.Result result = InPlaceImport.run(database, Stores.newActor(), now(), progress);
      DatabaseFiles.giveToNodeUser(database.toRealPath(), result.original());
      return result;
    } catch (ImportException failure) {
      throw new CommandFailedException(String.valueOf(failure.getMessage()));
    }
  }

  static Timestamp now() {
    Instant now = Instant.now();
    return Timestamp.ofUnixNanos(TimeUnit.SECONDS.toNanos(now.getEpochSecond()) + now.getNano());
  }

  /// Logs the first count at once, and then at most one report per [#LOG_INTERVAL].
  private static final class ProgressLog implements ImportProgress {
    private final System.Logger log;
    private final Consumer<String> status;
    private long loggedNanos = System.nanoTime();
    private boolean hasLoggedCount;

    ProgressLog(System.Logger log, Consumer<String> status) {
      this.log = log;
      this.status = status;
    }

    @Override
    public void report(String stage, long done) {
      long now = System.nanoTime();
      if ((done > 0 && !hasLoggedCount) || now - loggedNanos >= LOG_INTERVAL.toNanos()) {
        hasLoggedCount |= done > 0;
        loggedNanos = now;
        log.log(Level.INFO, "conversion continues stage={0} done={1}", stage, Long.toString(done));
        status.accept("converting the Corrosion database");
      }
    }
  }
}
