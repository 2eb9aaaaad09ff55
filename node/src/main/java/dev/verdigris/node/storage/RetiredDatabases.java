package dev.verdigris.node.storage;

import dev.verdigris.deletion.KeyComparison;
import dev.verdigris.model.RangeSet;
import dev.verdigris.net.FailureReason;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.GcHorizon;
import dev.verdigris.protocol.Need;
import dev.verdigris.protocol.SyncState;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.store.StoreException;
import dev.verdigris.store.database.ClusterIdentity;
import dev.verdigris.store.database.Replica;
import dev.verdigris.store.database.Store;
import dev.verdigris.sync.Needs;
import dev.verdigris.time.HybridClock;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Completes a rebuild that an earlier release began. Such a release renamed a stale database to
/// `DATABASE-behind-N`, started with an empty one, and added `-done` once it had copied its writes. A file
/// without that suffix still has writes that exist nowhere else.
public final class RetiredDatabases {
  private static final System.Logger LOG = System.getLogger(RetiredDatabases.class.getName());

  private final List<Path> pending;

  public RetiredDatabases(Path database) {
    Path path = database.toAbsolutePath();
    Pattern retired = Pattern.compile(Pattern.quote(path.getFileName() + "-behind-") + "\\d+");
    String[] names =
        path.resolveSibling("").toFile().list((_, name) -> retired.matcher(name).matches());
    pending =
        names == null ? List.of() : Stream.of(names).sorted().map(path::resolveSibling).toList();
  }

  /// Returns whether a database that would be merged is from another cluster.
  boolean isForeignTo(ClusterIdentity identity) {
    try {
      return pending.stream()
          .anyMatch(file -> ClusterIdentity.of(file).isForeignTo(identity.authorities()));
    } catch (SqliteException _) {
      return false; // The merge fails too, and logs the reason.
    }
  }

  /// Merges the databases in the background. Call this once the store has caught up with its peers.
  ///
  /// @param merge stores a batch before it returns
  public void mergeInto(Store store, Consumer<Effect.Apply> merge) {
    if (!pending.isEmpty()) {
      Thread.ofPlatform().name("merge-retired").start(() -> mergeAll(store, merge));
    }
  }

  private void mergeAll(Store store, Consumer<Effect.Apply> merge) {
    try {
      for (Path file : pending) {
        try (Replica retired =
            Replica.open(
                ReplicaConfig.file(file, null),
                new HybridClock(() -> System.currentTimeMillis() * 1_000_000))) {
          sync(retired, store, merge);
        }
        Path done = Files.move(file, file.resolveSibling(file.getFileName() + "-done"));
        LOG.log(
            Level.INFO, "merged the database that an earlier release had set aside file={0}", done);
      }
    } catch (IOException | SqliteException | StoreException | IllegalStateException failure) {
      LOG.log(
          Level.ERROR,
          "cannot merge the database that an earlier release has set aside; the next start will"
              + " retry reason={0}",
          FailureReason.of(failure));
    }
  }

  /// Treats the file like a stale peer: it compares its keys, and then supplies the missing versions.
  private static void sync(Replica retired, Store store, Consumer<Effect.Apply> merge) {
    new KeyComparison(
            new Effect.CompareKeys(store.actor(), GcHorizon.EMPTY), retired.localRows(_ -> {}))
        .run(store::verify);
    merge.accept(new Effect.Apply(List.of(), retired.loadEpochs().stored(), RangeSet.EMPTY));
    for (Need need :
        Needs.between(
            new SyncState(store.versionVector()),
            new SyncState(retired.versionVector()),
            store.actor())) {
      retired.read(need, changeset -> merge.accept(new Effect.Apply(List.of(changeset))));
    }
  }
}
