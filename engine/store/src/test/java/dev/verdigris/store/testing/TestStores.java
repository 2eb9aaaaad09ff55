package dev.verdigris.store.testing;

import dev.verdigris.json.JsonBytes;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.VersionRange;
import dev.verdigris.protocol.Need;
import dev.verdigris.sqlite.RowValues;
import dev.verdigris.sqlite.Statement;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.LocalResult;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.store.StoreConfig;
import dev.verdigris.store.database.Store;
import dev.verdigris.time.HybridClock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;

/// Opens, writes, reads and replicates real stores, for the tests of the modules that build on one.
/// Those modules compile this directory with their tests; see `test.fixtures` in the root POM.
public final class TestStores {
  private TestStores() {}

  /// Returns a clock whose physical time stands still, so that timestamps repeat between runs.
  public static HybridClock fixedClock() {
    return new HybridClock(() -> 1_000_000_000L);
  }

  public static HybridClock systemClock() {
    return new HybridClock(() -> {
      Instant now = Instant.now();
      return now.getEpochSecond() * 1_000_000_000L + now.getNano();
    });
  }

  public static StoreConfig config(Path file, ActorId actor, int readers, long walThresholdBytes) {
    return new StoreConfig(
        ReplicaConfig.file(file, actor),
        readers,
        StoreConfig.LOCAL_JOBS_MAX_DEFAULT,
        walThresholdBytes);
  }

  /// Opens a store with the default settings and a [#fixedClock].
  public static Store open(Path file, long actor, List<String> schema) {
    var config = StoreConfig.of(ReplicaConfig.file(file, new ActorId(0, actor)));
    return open(config, fixedClock(), schema);
  }

  /// Opens a store with a single read connection and a [#systemClock].
  public static Store openWithOneReader(Path file, List<String> schema) {
    var config = config(file, new ActorId(0, 1), 1, StoreConfig.WAL_THRESHOLD_BYTES_DEFAULT);
    return open(config, systemClock(), schema);
  }

  public static Store open(StoreConfig config, HybridClock clock, List<String> schema) {
    Store store = Store.open(config, clock, _ -> {});
    store.applySchema(Deadline.NONE, schema);
    return store;
  }

  /// Runs the statements in one transaction.
  public static LocalResult<Boolean> write(Store store, String... statements) {
    return store.transact(
        Deadline.NONE,
        session -> {
          for (String sql : statements) {
            session.execute(sql);
          }
          return true;
        });
  }

  /// Runs a query and returns the cells of each row as a JSON array.
  public static List<String> select(Store store, String sql) {
    return store.query(
        Deadline.NONE,
        session -> {
          var rows = new ArrayList<String>();
          var json = new JsonBytes();
          try (Statement row = session.prepare(sql)) {
            while (row.step()) {
              json.clear();
              RowValues.append(json.raw('['), row, 0);
              rows.add(new String(json.raw(']').toByteArray(), StandardCharsets.UTF_8));
            }
          }
          return rows;
        });
  }

  /// Applies the versions that only `from` has to `to`.
  public static void replicate(Store from, Store to) {
    var changesets = new ArrayList<Changeset>();
    from.read(missing(from.versionVector(), to.versionVector()), changesets::add);
    apply(to, changesets);
  }

  /// Returns once the store has merged the changesets.
  public static void apply(Store store, List<Changeset> changesets) {
    var merged = new CountDownLatch(1);
    store.apply(changesets, _ -> merged.countDown());
    try {
      merged.await();
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  /// Returns the complete versions that `source` has and `target` lacks.
  public static List<Need> missing(
      SortedMap<ActorId, ActorVersions> source, SortedMap<ActorId, ActorVersions> target) {
    var needs = new ArrayList<Need>();
    source.forEach((actor, versions) -> {
      var known = target.getOrDefault(actor, ActorVersions.EMPTY).completeVersions();
      for (var range : versions.completeVersions().minus(known).ranges()) {
        needs.add(new Need.Whole(actor, VersionRange.of(range.first(), range.last())));
      }
    });
    return needs;
  }

  /// Deletes the temporary directory of a closed store.
  public static void deleteDirectory(Path directory) {
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
