package dev.verdigris.protocol;

import dev.verdigris.model.ActorGroup;
import dev.verdigris.model.ActorRecords;
import dev.verdigris.model.Epoch;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The epochs that a database has recorded, and the one in which this process writes.
///
/// @param records the epochs of all actors, without the current one
/// @param current null if the store does not record epochs, as in simulations without rows
public record EpochState(ActorRecords records, @Nullable Current current) {
  public static final EpochState NONE = new EpochState(ActorRecords.EMPTY, null);

  /// The epoch of this process. It ends at the local head, and is empty until the first commit.
  public record Current(long id, long first) {}

  /// Returns the epochs of [#records] as objects, which need several times the memory.
  public List<Epoch> stored() {
    return records.stream(ActorGroup.ALL).flatMap(record -> record.epochs().stream()).toList();
  }
}
