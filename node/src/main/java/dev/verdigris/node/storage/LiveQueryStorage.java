package dev.verdigris.node.storage;

import dev.verdigris.live.LiveConfig;
import dev.verdigris.live.LiveQueries;
import dev.verdigris.node.files.DirectoryLock;
import dev.verdigris.node.settings.StorageSettings;
import dev.verdigris.store.ChangeSource;
import dev.verdigris.store.ReplicaConfig;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;

/// Opens the live queries according to the node's settings.
public final class LiveQueryStorage {
  private LiveQueryStorage() {}

  /// Locks the directory of the results. A second node would send the first one's rows to its
  /// subscribers.
  public static Closeable lock(StorageSettings settings) throws IOException {
    return DirectoryLock.acquire(
        settings.liveQueryDirectory(), "live.lock", "db.subscriptions_path");
  }

  /// The database and the directory must be locked.
  public static LiveQueries open(ChangeSource store, StorageSettings settings) throws IOException {
    Path database = settings.database().toAbsolutePath();
    Path directory = settings.liveQueryDirectory();
    if (directory.equals(StorageSettings.defaultLiveQueryDirectory(database))
        && isOnlyDatabaseInDirectory(database)) {
      // Up to version 0.4.0, all databases in one directory shared the parent.
      LiveQueries.moveResults(directory.resolveSibling(""), directory);
    }
    return LiveQueries.open(
        store,
        LiveConfig.of(directory)
            .withSyncedChanges(settings.durability() == ReplicaConfig.Durability.FULL));
  }

  /// If other nodes have run in the directory, the shared results may be theirs, or in use.
  private static boolean isOnlyDatabaseInDirectory(Path database) throws IOException {
    try (DirectoryStream<Path> files = Files.newDirectoryStream(database.resolveSibling(""))) {
      for (Path file : files) {
        if (Files.exists(DatabaseLock.lockFileOf(file)) && !Files.isSameFile(file, database)) {
          return false;
        }
      }
    }
    return true;
  }
}
