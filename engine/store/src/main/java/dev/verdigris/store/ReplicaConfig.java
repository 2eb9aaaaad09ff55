package dev.verdigris.store;

import dev.verdigris.memory.MemoryPlan;
import dev.verdigris.model.ActorId;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// The location and settings of a database.
///
/// @param actorIfNew the actor ID of a new database, a random UUIDv4; null if the database must
///     already exist. An existing database keeps its own ID, and this value supplies the
///     random bits of its next [epoch][dev.verdigris.model.Epoch], so it must be new each time.
/// @param cacheKib the page cache size, at least 64. A larger cache saves reads if the working set
///     exceeds it. In a `Store`, it is divided among the connections.
/// @param durability what a commit waits for
public record ReplicaConfig(
    Location location, @Nullable ActorId actorIfNew, int cacheKib, Durability durability) {
  /// The default is modest because a node shares its host with the application that uses it.
  public static final int CACHE_KIB_DEFAULT = MemoryPlan.PROCESS.scaleCacheKib(16 * 1024);

  public static final int CACHE_KIB_MIN = 64;

  /// Where a database is stored.
  public sealed interface Location {
    /// A file in WAL mode, which is created if it does not exist.
    record File(Path path) implements Location {}

    /// A new in-memory database, which is discarded when the replica is closed.
    record Memory() implements Location {}

    /// An in-memory database initialized from the result of `Replica.image`.
    record Image(byte[] bytes) implements Location {}
  }

  /// What a commit waits for, as in SQLite's `PRAGMA synchronous`.
  public enum Durability {
    /// Commits survive a process crash. A power failure may lose the last transactions;
    /// `Replica.assignNewActor` must then prevent their version numbers from being reused.
    NORMAL,
    /// Commits survive a power failure, at the cost of one disk sync per transaction.
    FULL
  }

  public ReplicaConfig {
    if (cacheKib < CACHE_KIB_MIN) {
      throw new IllegalArgumentException(
          "the page cache must be at least " + CACHE_KIB_MIN + " KiB, but is " + cacheKib + " KiB");
    }
  }

  public static ReplicaConfig file(Path path, @Nullable ActorId actorIfNew) {
    return of(new Location.File(path), actorIfNew);
  }

  public static ReplicaConfig memory(ActorId actor) {
    return of(new Location.Memory(), actor);
  }

  public static ReplicaConfig image(byte[] bytes) {
    return of(new Location.Image(bytes), null);
  }

  public ReplicaConfig withCache(int kib) {
    return new ReplicaConfig(location, actorIfNew, kib, durability);
  }

  private static ReplicaConfig of(Location location, @Nullable ActorId actorIfNew) {
    return new ReplicaConfig(location, actorIfNew, CACHE_KIB_DEFAULT, Durability.NORMAL);
  }
}
