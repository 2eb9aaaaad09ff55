package dev.verdigris.protocol;

import dev.verdigris.model.Epoch;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The epochs that a database has recorded, and the one in which this process writes.
///
/// @param stored the epochs of all actors, without the current one
/// @param current null if the store does not record epochs, as in simulations without rows
public record EpochState(List<Epoch> stored, @Nullable Current current) {
  public static final EpochState NONE = new EpochState(List.of(), null);

  /// The epoch of this process. It ends at the local head, and is empty until the first commit.
  public record Current(long id, long first) {}

  public EpochState {
    stored = List.copyOf(stored);
  }
}
