package dev.verdigris.sim;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Change;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.RangeSet;
import dev.verdigris.model.Seq;
import dev.verdigris.model.SeqRange;
import dev.verdigris.model.SqlValue;
import dev.verdigris.model.Timestamp;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Stores every transaction of a simulation without databases, in one copy shared by all hosts.
final class TransactionArchive {
  /// The approximate size of a chunk in the production store.
  private static final int CHUNK_BYTES = 8 << 10;

  private static final int VALUE_BYTES = 64;
  private static final SqlValue VALUE = new SqlValue.Text(new byte[VALUE_BYTES]);
  private static final PackedKey KEY = PackedKey.pack(List.of(SqlValue.of(1)));

  static final int ROWS_PER_MEGABYTE = (int) (1_000_000 / change(0).estimatedBytes());

  private final Map<ActorId, List<List<Changeset.Full>>> transactions = new HashMap<>();

  /// Shared gap-free version vector entries, indexed by head version.
  private final List<ActorVersions> completeVersions =
      new ArrayList<>(List.of(ActorVersions.EMPTY));

  /// Records an actor's next transaction and returns its chunks.
  ///
  /// @param rows the number of rows, at least 1
  List<Changeset.Full> commit(ActorId actor, DbVersion version, int rows, Timestamp when) {
    var chunks = new ArrayList<Changeset.Full>();
    var last = new Seq(rows - 1L);
    for (int first = 0; first < rows; ) {
      Change change = change(first);
      int count =
          Math.min(rows - first, Math.max(1, (int) (CHUNK_BYTES / change.estimatedBytes())));
      chunks.add(
          new Changeset.Full(
              actor,
              version,
              Collections.nCopies(count, change),
              SeqRange.of(first, first + count - 1L),
              last,
              when));
      first += count;
    }
    List<List<Changeset.Full>> own = transactions.computeIfAbsent(actor, _ -> new ArrayList<>());
    while (own.size() >= version.value()) {
      own.removeLast(); // lost together with the host that wrote it
    }
    own.add(List.copyOf(chunks));
    return chunks;
  }

  private static Change change(int seq) {
    return new Change("service", KEY, "note", VALUE, 1, 1, new Seq(seq));
  }

  /// Returns the chunks of a transaction.
  List<Changeset.Full> read(ActorId actor, long version) {
    return transactions.getOrDefault(actor, List.of()).get((int) version - 1);
  }

  /// Returns the shared entry that contains every version up to `head`.
  ActorVersions complete(DbVersion head) {
    while (completeVersions.size() <= head.value()) {
      completeVersions.add(
          new ActorVersions(
              new DbVersion(completeVersions.size()), RangeSet.EMPTY, new TreeMap<>()));
    }
    return completeVersions.get((int) head.value());
  }
}
