package dev.verdigris.node.storage;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Epoch;
import dev.verdigris.model.RangeSet;
import dev.verdigris.protocol.Input;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.store.StoreException;
import dev.verdigris.store.database.ClusterIdentity;
import dev.verdigris.store.database.LocalWriteReplayer;
import dev.verdigris.store.database.Replica;
import dev.verdigris.store.database.Store;
import dev.verdigris.time.HybridClock;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/// Manages databases that were retired because the node was stale, that is, offline for longer than
/// the tombstone retention.
///
/// A retired database is kept next to the current one as `DATABASE-behind-1`, or with the next free
/// number, until the writes that only it contains have been replayed. It is then renamed to
/// `DATABASE-behind-1-done` and is no longer needed.
public final class RetiredDatabases {
  private static final System.Logger LOG = System.getLogger(RetiredDatabases.class.getName());
  private static final String DONE_SUFFIX = "-done";
  private static final int RETIRED_MAX = 1_000;
  private static final String RETIRED_INFIX = "-behind-";

  private final Path database;

  public RetiredDatabases(Path database) {
    this.database = database.toAbsolutePath();
  }

  private Path retiredPath(int number, String suffix) {
    return database.resolveSibling(database.getFileName() + RETIRED_INFIX + number + suffix);
  }

  /// Retires the current database, if there is one. It must not be open.
  public void retireCurrent() throws IOException {
    if (!Files.exists(database)) {
      return;
    }
    open(database).close(); // checkpoints the write-ahead log
    Path retired =
        IntStream.rangeClosed(1, RETIRED_MAX)
            .filter(
                i ->
                    !Files.exists(retiredPath(i, "")) && !Files.exists(retiredPath(i, DONE_SUFFIX)))
            .mapToObj(i -> retiredPath(i, ""))
            .findFirst()
            .orElseThrow(
                () ->
                    new IOException(
                        "too many retired databases next to "
                            + database
                            + "; delete those whose names end in "
                            + DONE_SUFFIX));
    Files.move(database, retired);
    LOG.log(
        Level.WARNING,
        "starting with an empty database because this node was offline for longer than the"
            + " tombstone retention; the previous database was kept file={0}",
        retired);
  }

  /// Returns the first retired database that has not been replayed yet.
  private Optional<Path> nextPending() {
    String prefix = database.getFileName() + RETIRED_INFIX;
    String[] names =
        database.resolveSibling("").toFile().list((_, name) -> name.startsWith(prefix));
    return names == null || names.length == 0
        ? Optional.empty()
        : IntStream.rangeClosed(1, RETIRED_MAX)
            .mapToObj(i -> retiredPath(i, ""))
            .filter(Files::exists)
            .findFirst();
  }

  /// Returns whether any retired database still has to be replayed.
  public boolean hasPendingReplay() {
    return nextPending().isPresent();
  }

  /// Returns whether the database that would be replayed next is from another cluster.
  boolean isForeignTo(ClusterIdentity identity) {
    try {
      return nextPending()
          .filter(retired -> ClusterIdentity.of(retired).isForeignTo(identity.authorities()))
          .isPresent();
    } catch (SqliteException _) {
      return false; // The replay fails too, and logs the reason.
    }
  }

  /// Resumes [#replayWrites] if the node stopped before the replay was complete.
  public void resumeReplay(Store store, Consumer<Input> eventLoop) {
    if (hasPendingReplay() && store.loadGcState().hasJoined()) {
      Thread.ofPlatform().name("replay-writes").start(() -> replayWrites(store, eventLoop));
    }
  }

  /// Replays the writes that exist only in retired databases. Must run on a platform thread, after
  /// the store has caught up with its peers.
  public void replayWrites(Store store, Consumer<Input> eventLoop) {
    try {
      for (Optional<Path> next = nextPending(); next.isPresent(); next = nextPending()) {
        Path retired = next.get();
        LocalWriteReplayer.Outcome outcome;
        try (Replica replica = open(retired)) {
          outcome =
              LocalWriteReplayer.replay(
                  replica, store.versionVector(), work -> store.transact(Deadline.NONE, work));
          eventLoop.accept(new Input.WritesReplayed(contestUnreplicated(replica, store)));
        }
        Path done = retired.resolveSibling(retired.getFileName() + DONE_SUFFIX);
        Files.move(retired, done);
        logOutcome(outcome, done);
      }
    } catch (IOException | SqliteException | StoreException failure) {
      LOG.log(
          Level.ERROR,
          "cannot replay all writes made while this node was offline; the next start will retry"
              + " reason={0}",
          String.valueOf(failure.getMessage()));
    }
  }

  /// See [Input.WritesReplayed#epochs].
  private static List<Epoch> contestUnreplicated(Replica retired, Store store) {
    ActorId actor = retired.actor();
    var epochs = new ArrayList<>(retired.loadEpochs().records().get(actor).epochs());
    RangeSet missing =
        retired
            .versionVector()
            .getOrDefault(actor, ActorVersions.EMPTY)
            .completeVersions()
            .minus(
                store.versionVector().getOrDefault(actor, ActorVersions.EMPTY).completeVersions());
    if (!missing.isEmpty() && !epochs.isEmpty()) {
      epochs.add(
          new Epoch(
              actor,
              epochs.getLast().id() + 1,
              missing.ranges().getFirst().first(),
              missing.ranges().getLast().last()));
    }
    return epochs;
  }

  private static void logOutcome(LocalWriteReplayer.Outcome outcome, Path done) {
    LOG.log(
        Level.INFO,
        "replayed the writes made while this node was offline rows={0}" + " file={1}",
        Long.toString(outcome.written()),
        done);
    if (outcome.rejected() > 0) {
      LOG.log(
          Level.ERROR,
          "some rows written while this node was offline no longer match the schema and remain only"
              + " in the retired database rows={0} file={1} reason={2}",
          Long.toString(outcome.rejected()),
          done,
          String.valueOf(outcome.reason()));
    }
  }

  private static Replica open(Path file) {
    return Replica.open(ReplicaConfig.file(file, null), new HybridClock(() -> 0));
  }
}
