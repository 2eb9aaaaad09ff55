package dev.verdigris.node.storage;

import dev.verdigris.crr.tables.ForeignDatabase;
import dev.verdigris.model.ActorId;
import dev.verdigris.node.settings.StorageSettings;
import dev.verdigris.sqlite.ResultCode;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.ReaperConfig;
import dev.verdigris.store.Replica;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.store.Store;
import dev.verdigris.store.StoreConfig;
import dev.verdigris.store.StoreListener;
import dev.verdigris.time.HybridClock;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;

/// Opens the store as the configuration says.
public final class Stores {
  private static final System.Logger LOG = System.getLogger(Stores.class.getName());

  private Stores() {}

  /// @throws IOException if the database cannot be opened; the message says what to do
  public static Store open(
      StorageSettings settings, ReaperConfig reaper, HybridClock clock, StoreListener listener)
      throws IOException {
    Path path = settings.database().toAbsolutePath();
    try {
      return Store.open(config(settings, reaper), clock, listener);
    } catch (ForeignDatabase e) {
      throw new IOException("cannot run on " + path + ": " + e.getMessage(), e);
    } catch (SqliteException e) {
      throw new IOException("cannot open the database " + path + ": " + e.message() + advice(e), e);
    }
  }

  public static StoreConfig config(StorageSettings settings, ReaperConfig reaper) {
    Path path = settings.database().toAbsolutePath();
    var replica =
        new ReplicaConfig(
            new ReplicaConfig.Location.File(path),
            newActor(),
            settings.cacheKib(),
            settings.durability());
    return new StoreConfig(
            replica,
            StoreConfig.READERS_DEFAULT,
            StoreConfig.LOCAL_JOBS_MAX_DEFAULT,
            settings.walThresholdMib() << 20)
        .with(reaper);
  }

  /// Has the node begin as another actor: the last versions that the former gave out may be lost
  /// here, and must not be given out again.
  ///
  /// @param lastOfFormer see [Replica#takeIdentity]
  public static void takeIdentity(Path database, long lastOfFormer) throws IOException {
    Path path = database.toAbsolutePath();
    if (!Files.exists(path)) {
      return;
    }
    ActorId fresh = newActor();
    try {
      Replica.takeIdentity(path, fresh, lastOfFormer);
    } catch (ForeignDatabase e) {
      throw new IOException("cannot run on " + path + ": " + e.getMessage(), e);
    } catch (SqliteException e) {
      throw new IOException(
          "cannot make a new actor of the one in the database "
              + path
              + ": "
              + e.message()
              + advice(e),
          e);
    }
    LOG.log(
        Level.WARNING,
        "the host went down while the node ran, its disk failed, or the"
            + " database is a copy: the node begins as a new actor, and peers bring back what"
            + " is missing here of the former new={0}",
        fresh);
  }

  private static String advice(SqliteException failure) {
    if (failure.isOfDisk()) {
      return ". The node must be able to write the file, and new ones beside it";
    }
    if (failure.isBusy()) {
      return ". Another process has locked it";
    }
    return switch (failure.code()) {
      case ResultCode.NOTADB -> ". Name another file as db.path";
      case ResultCode.CORRUPT ->
          ". Give the node a backup, or move the file away: peers " + "bring back what they hold";
      default -> "";
    };
  }

  /// 16 random bytes in the form of a UUIDv4, as cr-sqlite makes them.
  public static ActorId newActor() {
    var bytes = new byte[ActorId.BYTES];
    new SecureRandom().nextBytes(bytes);
    bytes[6] = (byte) (bytes[6] & 0x0f | 0x40);
    bytes[8] = (byte) (bytes[8] & 0x3f | 0x80);
    return ActorId.ofBytes(bytes);
  }
}
