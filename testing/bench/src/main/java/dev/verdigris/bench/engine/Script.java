package dev.verdigris.bench.engine;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.CausalContext;
import dev.verdigris.model.Change;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.Seq;
import dev.verdigris.model.SeqRange;
import dev.verdigris.model.Timestamp;
import java.util.ArrayList;
import java.util.List;

/// A remote actor's writes, which can be merged as changesets or run as plain statements.
///
/// @param batches the operations, grouped by merge transaction and then by version
record Script(List<List<List<Operation>>> batches) {
  /// The remote actor.
  static final ActorId AUTHOR = new ActorId(0, 2);

  private static final Timestamp TIMESTAMP = new Timestamp(1L << 32);

  /// The remote actor has seen the loaded rows.
  private static final CausalContext CONTEXT =
      new CausalContext(
          Timestamp.ZERO,
          List.of(
              new CausalContext.Entry(
                  CausalContext.tagOf(ReplicaDatabase.OWNER), 1_000, TIMESTAMP)));

  /// Groups operations into versions, and versions into batches, of the given sizes.
  static Script of(List<Operation> operations, int perVersion, int versionsPerBatch) {
    return new Script(groups(groups(operations, perVersion), versionsPerBatch));
  }

  private static <T> List<List<T>> groups(List<T> all, int each) {
    var groups = new ArrayList<List<T>>();
    for (int from = 0; from < all.size(); from += each) {
      groups.add(List.copyOf(all.subList(from, Math.min(from + each, all.size()))));
    }
    return groups;
  }

  long operationCount() {
    return batches.stream().flatMap(List::stream).mapToLong(List::size).sum();
  }

  long changeCount() {
    return batches.stream()
        .flatMap(List::stream)
        .flatMap(List::stream)
        .mapToLong(Operation::changeCount)
        .sum();
  }

  /// Returns the changesets by batch, one per version.
  ///
  /// @param first the number of the first version
  List<List<Changeset>> completeChangesets(long first) {
    var arriving = new ArrayList<List<Changeset>>();
    long version = first;
    for (List<List<Operation>> batch : batches) {
      var changesets = new ArrayList<Changeset>();
      for (List<Operation> operations : batch) {
        changesets.add(chunk(version++, operations, 0, operations.size()));
      }
      arriving.add(List.copyOf(changesets));
    }
    return arriving;
  }

  /// Returns the changesets with every version split into two chunks. Each batch becomes a batch of
  /// first chunks followed by a batch of second chunks. Versions with one operation are not split.
  List<List<Changeset>> splitChangesets() {
    var arriving = new ArrayList<List<Changeset>>();
    long version = 1;
    for (List<List<Operation>> batch : batches) {
      var beginnings = new ArrayList<Changeset>();
      var ends = new ArrayList<Changeset>();
      for (List<Operation> operations : batch) {
        int half = operations.size() / 2;
        if (half > 0) {
          beginnings.add(chunk(version, operations, 0, half));
        }
        ends.add(chunk(version++, operations, half, operations.size()));
      }
      arriving.add(List.copyOf(beginnings));
      arriving.add(List.copyOf(ends));
    }
    return arriving;
  }

  private static Changeset.Full chunk(long version, List<Operation> operations, int from, int to) {
    var changes = new ArrayList<Change>();
    for (int seq = from; seq < to; seq++) {
      operations.get(seq).changes(new Seq(seq), changes::add);
    }
    return new Changeset.Full(
        AUTHOR,
        new DbVersion(version),
        changes,
        SeqRange.of(from, to - 1),
        new Seq(operations.size() - 1),
        TIMESTAMP,
        CONTEXT);
  }

  /// Runs the statements with one transaction per batch.
  void run(Database database) {
    for (List<List<Operation>> batch : batches) {
      database.transact(
          session -> {
            for (List<Operation> version : batch) {
              for (Operation operation : version) {
                operation.run(session);
              }
            }
          });
    }
  }
}
