package dev.verdigris.component;

import dev.verdigris.model.ActorId;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// The state of a host, as the view `verdigris_hosts` shows it.
///
/// @param actor null if the host was removed before this node knew it
/// @param address without a port
/// @param since when this node saw `state` change
public record HostState(
    String name,
    @Nullable ActorId actor,
    String address,
    String state,
    Instant since,
    boolean isSelf) {
  /// Returns whether neither the host nor its agent is known to run.
  public boolean isGone() {
    return state.equals("down") || state.equals("left");
  }
}
