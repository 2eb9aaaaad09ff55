package dev.verdigris.node.storage;

import dev.verdigris.crr.types.IncompatibleDatabaseException;
import dev.verdigris.memory.MemoryPlan;
import dev.verdigris.model.ActorId;
import dev.verdigris.node.settings.StorageSettings;
import dev.verdigris.sqlite.ResultCode;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.ReaperConfig;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.store.StoreConfig;
import dev.verdigris.store.StoreListener;
import dev.verdigris.store.database.Replica;
import dev.verdigris.store.database.SnapshotFile;
import dev.verdigris.store.database.Store;
import dev.verdigris.time.HybridClock;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;

/// Opens the store according to the node's settings.
public final class Stores {
  private static final System.Logger LOG = System.getLogger(Stores.class.getName());

  private Stores() {}

  /// @throws IOException if the database cannot be opened; the message says what to do
  public static Store open(
      StorageSettings settings, ReaperConfig tombstoneGc, HybridClock clock, StoreListener listener)
      throws IOException {
    Path path = settings.database().toAbsolutePath();
    try {
      return Store.open(config(settings, tombstoneGc), clock, listener);
    } catch (IncompatibleDatabaseException e) {
      throw new IOException("cannot use the database " + path + ": " + e.getMessage(), e);
    } catch (SqliteException e) {
      throw new IOException("cannot open the database " + path + ": " + e.message() + advice(e), e);
    }
  }

  public static StoreConfig config(StorageSettings settings, ReaperConfig tombstoneGc) {
    Path path = settings.database().toAbsolutePath();
    var replica =
        new ReplicaConfig(
            new ReplicaConfig.Location.File(path),
            newActor(),
            settings.cacheKib(),
            settings.durability());
    return new StoreConfig(
            replica,
            MemoryPlan.PROCESS.scaleConnections(StoreConfig.READERS_DEFAULT),
            StoreConfig.LOCAL_JOBS_MAX_DEFAULT,
            settings.walThresholdMib() << 20)
        .with(tombstoneGc);
  }

  /// Assigns a new actor ID to the database. The previous actor's latest versions may have been
  /// lost locally, and their numbers must not be reused.
  ///
  /// @param lastVersionOfPreviousActor see [Replica#assignNewActor]
  public static void assignNewActor(Path database, long lastVersionOfPreviousActor)
      throws IOException {
    Path path = database.toAbsolutePath();
    if (!Files.exists(path)) {
      return;
    }
    ActorId actor = newActor();
    try {
      if (lastVersionOfPreviousActor == 0 && SnapshotFile.isSolitary(path)) { // as after `join`
        Replica.replaceSolitaryActor(path, actor);
        LOG.log(Level.INFO, "starting as a new actor in its first cluster actor={0}", actor);
        return;
      }
      Replica.assignNewActor(path, actor, lastVersionOfPreviousActor);
    } catch (IncompatibleDatabaseException e) {
      throw new IOException("cannot use the database " + path + ": " + e.getMessage(), e);
    } catch (SqliteException e) {
      throw new IOException(
          "cannot assign a new actor ID to the database " + path + ": " + e.message() + advice(e),
          e);
    }
    LOG.log(
        Level.WARNING,
        "starting as a new actor because the host went down while the node was running, the disk"
            + " failed, or the database is a copy; peers will restore any missing writes of the"
            + " previous actor actor={0}",
        actor);
  }

  private static String advice(SqliteException failure) {
    if (failure.isDiskError()) {
      return ". The node needs write access to the file and its directory";
    }
    if (failure.isBusy()) {
      return ". Another process has locked it";
    }
    return switch (failure.code()) {
      case ResultCode.NOTADB -> ". Set db.path to a different file";
      case ResultCode.CORRUPT ->
          ". Restore a backup, or move the file away so that the node syncs from its peers";
      default -> "";
    };
  }

  /// Returns a random actor ID in UUIDv4 format, as cr-sqlite generates them.
  public static ActorId newActor() {
    var bytes = new byte[ActorId.BYTES];
    new SecureRandom().nextBytes(bytes);
    bytes[6] = (byte) (bytes[6] & 0x0f | 0x40);
    bytes[8] = (byte) (bytes[8] & 0x3f | 0x80);
    return ActorId.ofBytes(bytes);
  }
}
