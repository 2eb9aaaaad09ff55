package dev.verdigris.node.storage;

import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.Deadline;
import dev.verdigris.store.LocalWriteReplayer;
import dev.verdigris.store.Replica;
import dev.verdigris.store.ReplicaConfig;
import dev.verdigris.store.Store;
import dev.verdigris.store.StoreException;
import dev.verdigris.time.HybridClock;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.IntStream;

/// Databases that were set aside because the node had been away for too long.
///
/// One lies beside the node's as `DATABASE-behind-1`, or with the next number that is free, until
/// what only it has is written again. Then it is `DATABASE-behind-1-done`, and nothing needs it.
public final class RetiredDatabases {
  private static final System.Logger LOG = System.getLogger(RetiredDatabases.class.getName());
  private static final String DONE = "-done";
  private static final int MAX = 1_000;
  private static final String BEHIND = "-behind-";

  private final Path database;

  public RetiredDatabases(Path database) {
    this.database = database.toAbsolutePath();
  }

  private Path place(int number, String end) {
    return database.resolveSibling(database.getFileName() + BEHIND + number + end);
  }

  /// Moves the database out of the way, if there is one. Nobody may have it open.
  public void setAside() throws IOException {
    if (!Files.exists(database)) {
      return;
    }
    open(database).close(); // with all that is in its log
    Path aside =
        IntStream.rangeClosed(1, MAX)
            .filter(i -> !Files.exists(place(i, "")) && !Files.exists(place(i, DONE)))
            .mapToObj(i -> place(i, ""))
            .findFirst()
            .orElseThrow(
                () ->
                    new IOException(
                        "too many databases are beside "
                            + database
                            + ": remove those that end in "
                            + DONE));
    Files.move(database, aside);
    LOG.log(
        Level.WARNING,
        "the node begins with an empty database, as peers have forgotten"
            + " deletions of which it does not know; the former is kept as {0}",
        aside);
  }

  /// The first that was not looked through yet.
  private Optional<Path> next() {
    String any = database.getFileName() + BEHIND;
    String[] all = database.resolveSibling("").toFile().list((_, name) -> name.startsWith(any));
    return all == null || all.length == 0
        ? Optional.empty()
        : IntStream.rangeClosed(1, MAX)
            .mapToObj(i -> place(i, ""))
            .filter(Files::exists)
            .findFirst();
  }

  /// Whether something is still to be written again.
  public boolean arePending() {
    return next().isPresent();
  }

  /// Goes on with [#writeAgain] if the node went down before it was done.
  public void goOn(Store store) {
    if (arePending() && store.standing().hasJoined()) {
      Thread.ofPlatform().name("write-again").start(() -> writeAgain(store));
    }
  }

  /// Writes again what only they have. On a platform thread, once the store holds what peers do.
  public void writeAgain(Store store) {
    try {
      for (Optional<Path> next = next(); next.isPresent(); next = next()) {
        Path aside = next.get();
        LocalWriteReplayer.Outcome outcome;
        try (Replica former = open(aside)) {
          outcome =
              LocalWriteReplayer.writeAgain(
                  former, store.books(), work -> store.transact(Deadline.NONE, work));
        }
        Path done = aside.resolveSibling(aside.getFileName() + DONE);
        Files.move(aside, done);
        tell(outcome, done);
      }
    } catch (IOException | SqliteException | StoreException failure) {
      LOG.log(
          Level.ERROR,
          "what the node wrote while it was away is not all written again;"
              + " that is tried when it starts the next time reason={0}",
          String.valueOf(failure.getMessage()));
    }
  }

  private static void tell(LocalWriteReplayer.Outcome outcome, Path done) {
    LOG.log(
        Level.INFO,
        "what the node wrote while it was away is written again rows={0}" + " file={1}",
        Long.toString(outcome.written()),
        done);
    if (outcome.refused() > 0) {
      LOG.log(
          Level.ERROR,
          "rows that the node wrote while it was away do not fit into its"
              + " schema any more, and are only in the file rows={0} file={1} reason={2}",
          Long.toString(outcome.refused()),
          done,
          String.valueOf(outcome.reason()));
    }
  }

  private static Replica open(Path file) {
    return Replica.open(ReplicaConfig.file(file, null), new HybridClock(() -> 0));
  }
}
