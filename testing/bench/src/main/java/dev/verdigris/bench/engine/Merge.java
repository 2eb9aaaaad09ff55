package dev.verdigris.bench.engine;

import dev.verdigris.bench.harness.Scale;
import dev.verdigris.model.Change;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.InvariantViolationError;
import dev.verdigris.model.MalformedMessageException;
import dev.verdigris.wire.ChangesetCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/// Measures bulk merges of versions with 1,000 rows, one version per transaction.
final class Merge extends MergeBenchmark {
  private static final int ROWS_PER_VERSION = 1_000;
  private static final long SEED = 1337;

  /// The operation that the remote actor performed.
  enum Kind {
    INSERT("new rows of 3 cells each", 200_000),
    UPDATE("newer versions of 3 cells of 200 k rows anywhere in 1 M", 200_000),
    DELETE("deletes of 100 k rows anywhere in 1 M", 100_000),
    REVIVE("resurrections of 100 k deleted rows anywhere in 1 M", 100_000);

    private final String description;
    private final int rows;

    Kind(String description, int rows) {
      this.description = description;
      this.rows = rows;
    }
  }

  private final Kind kind;
  private final boolean fromBytes;

  /// Creates the benchmark.
  ///
  /// @param fromBytes whether to include decoding the changes from the wire format
  Merge(String name, Kind kind, boolean fromBytes, Goal goal) {
    super(name, goal);
    this.kind = kind;
    this.fromBytes = fromBytes;
  }

  @Override
  public String description() {
    return (fromBytes ? "decode and merge " : "merge ")
        + kind.description
        + ", 1,000 rows per version";
  }

  @Override
  public Trial replicated(DatabaseFactory databases) {
    if (!fromBytes) {
      return super.replicated(databases);
    }
    List<Encoded> encoded =
        arriving(script(databases.scale())).stream()
            .flatMap(List::stream)
            .map(Changeset.Full.class::cast)
            .map(Encoded::of)
            .toList();
    ReplicaDatabase database = prepareReplica(databases);
    return Trial.timed(
        database, () -> encoded.forEach(one -> database.replica().apply(List.of(one.decode()))));
  }

  /// A version whose changes are encoded.
  private record Encoded(Changeset.Full bare, byte[] changes) {
    static Encoded of(Changeset.Full full) {
      return new Encoded(with(full, List.of()), ChangesetCodec.encode(full.changes()));
    }

    Changeset decode() {
      try {
        return with(bare, ChangesetCodec.decode(changes));
      } catch (MalformedMessageException e) {
        throw new InvariantViolationError(String.valueOf(e.getMessage()));
      }
    }

    private static Changeset.Full with(Changeset.Full full, List<Change> changes) {
      return new Changeset.Full(
          full.actor(), full.version(), changes, full.seqs(), full.lastSeq(), full.timestamp());
    }
  }

  @Override
  Script script(Scale scale) {
    return script(kind, scale);
  }

  private static Script script(Kind kind, Scale scale) {
    int[] ids =
        kind == Kind.INSERT ? ascending(scale.of(kind.rows)) : shuffled(scale.of(Rows.LOADED));
    var operations = new ArrayList<Operation>();
    for (int i = 0; i < scale.of(kind.rows); i++) {
      operations.add(
          switch (kind) {
            case INSERT -> Operation.insert(Table.NAME, ids[i], 1);
            case UPDATE -> Operation.update(Table.NAME, ids[i], 2);
            case DELETE -> Operation.delete(Table.NAME, ids[i]);
            case REVIVE -> Operation.insert(Table.NAME, ids[i], 3);
          });
    }
    return Script.of(operations, scale.of(ROWS_PER_VERSION), 1);
  }

  private static int[] ascending(int count) {
    var ids = new int[count];
    for (int i = 0; i < count; i++) {
      ids[i] = i + 1;
    }
    return ids;
  }

  private static int[] shuffled(int count) {
    int[] ids = ascending(count);
    var random = new SplittableRandom(SEED);
    for (int i = count - 1; i > 0; i--) {
      int other = random.nextInt(i + 1);
      int id = ids[i];
      ids[i] = ids[other];
      ids[other] = id;
    }
    return ids;
  }

  @Override
  PlainDatabase preparePlain(DatabaseFactory databases) {
    return switch (kind) {
      case INSERT -> databases.plain(table());
      case UPDATE, DELETE -> databases.plainLoaded(table());
      case REVIVE ->
          PlainDatabase.open(
              databases.copy(
                  "plain with deletes",
                  path -> {
                    try (PlainDatabase database = databases.plainLoaded(table())) {
                      script(Kind.DELETE, databases.scale()).run(database);
                      database.checkpoint();
                      DatabaseFactory.copy(database.file(), path);
                    }
                  }));
    };
  }

  @Override
  ReplicaDatabase prepareReplica(DatabaseFactory databases) {
    return switch (kind) {
      case INSERT -> databases.replica(table());
      case UPDATE, DELETE -> databases.replicaLoaded(table());
      case REVIVE ->
          ReplicaDatabase.open(
              databases.copy(
                  "replica with deletes",
                  path -> {
                    try (ReplicaDatabase database = databases.replicaLoaded(table())) {
                      apply(database, script(Kind.DELETE, databases.scale()).completeChangesets(1));
                      database.checkpoint();
                      DatabaseFactory.copy(database.file(), path);
                    }
                  }));
    };
  }

  /// For resurrections, the remote actor's earlier versions are the deletes.
  @Override
  List<List<Changeset>> arriving(Script script) {
    return script.completeChangesets(kind == Kind.REVIVE ? 1 + script.batches().size() : 1);
  }
}
