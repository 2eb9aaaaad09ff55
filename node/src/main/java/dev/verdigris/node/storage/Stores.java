package dev.verdigris.node.storage;

import dev.verdigris.config.Config;
import dev.verdigris.crr.tables.ForeignDatabase;
import dev.verdigris.model.ActorId;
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
final class Stores {
  private static final System.Logger LOG = System.getLogger(Stores.class.getName());
  private static final int PAGE_KIB = 4;
  private static final int CACHE_KIB_MIN = 64;

  private Stores() {}

  /// @throws IOException if the database cannot be opened; the message says what to do
  static Store open(
      Config.Db config,
      Config.Perf perf,
      ReaperConfig reaper,
      HybridClock clock,
      StoreListener listener)
      throws IOException {
    Path path = config.path().toAbsolutePath();
    try {
      return Store.open(config(config, perf).with(reaper), clock, listener);
    } catch (ForeignDatabase e) {
      throw new IOException("cannot run on " + path + ": " + e.getMessage(), e);
    } catch (SqliteException e) {
      throw new IOException("cannot open the database " + path + ": " + e.message() + advice(e), e);
    }
  }

  static StoreConfig config(Config.Db config, Config.Perf perf) {
    Path path = config.path().toAbsolutePath();
    var replica =
        new ReplicaConfig(
            new ReplicaConfig.Location.File(path),
            newActor(),
            cacheKib(config.cacheSizeKib()),
            switch (config.synchronous()) {
              case NORMAL -> ReplicaConfig.Durability.NORMAL;
              case FULL -> ReplicaConfig.Durability.FULL;
            });
    return new StoreConfig(
        replica,
        StoreConfig.READERS_DEFAULT,
        StoreConfig.LOCAL_JOBS_MAX_DEFAULT,
        perf.walThresholdMib() << 20);
  }

  /// Has the node begin as another actor: the last versions that the former gave out may be lost
  /// here, and must not be given out again.
  ///
  /// @param lastOfFormer see [Replica#takeIdentity]
  static void takeIdentity(Config.Db config, long lastOfFormer) throws IOException {
    Path path = config.path().toAbsolutePath();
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

  /// `PRAGMA cache_size` counts KiB if negative, pages if positive. What nobody has thought of is
  /// no more than the heap may have: on a small host that is small.
  private static int cacheKib(long configured) {
    long kib = configured < 0 ? -configured : configured * PAGE_KIB;
    if (configured == Config.Db.CACHE_SIZE_KIB
        || configured == Config.Db.CACHE_SIZE_KIB_OF_CORROSION) {
      kib = Math.min(kib, Runtime.getRuntime().maxMemory() >> 10);
    }
    return Math.clamp(kib, CACHE_KIB_MIN, Integer.MAX_VALUE);
  }

  /// 16 random bytes in the form of a UUIDv4, as cr-sqlite makes them.
  static ActorId newActor() {
    var bytes = new byte[ActorId.BYTES];
    new SecureRandom().nextBytes(bytes);
    bytes[6] = (byte) (bytes[6] & 0x0f | 0x40);
    bytes[8] = (byte) (bytes[8] & 0x3f | 0x80);
    return ActorId.ofBytes(bytes);
  }
}
