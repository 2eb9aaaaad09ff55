package dev.verdigris.discovery.hosts;

import dev.verdigris.model.ActorId;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// One row of the view `verdigris_hosts`.
///
/// @param name the host's name in the catalog or, without one, its gossip address
/// @param actor null if the host was removed before this node knew it
/// @param address without a port; empty if `actor` is null
/// @param changedAtMillis the Unix time at which this node saw `state` change
/// @param tier one of the [dev.verdigris.discovery.catalog.LatencyTiers]
/// @param isLastKnown whether the host was routable when this node became isolated
public record Host(
    String name,
    @Nullable ActorId actor,
    String address,
    State state,
    long changedAtMillis,
    int tier,
    Map<String, String> meta,
    boolean isLastKnown,
    boolean isSelf) {

  /// Why a host is routable or not.
  public enum State {
    /// Its agent runs, or is only suspected.
    ALIVE,
    /// Its agent is down, but its kernel responds.
    UNSUPERVISED,
    MAINTENANCE,
    /// A check of the node itself fails.
    CRITICAL,
    /// Other nodes may reach it, but this one does not.
    UNREACHABLE,
    DOWN,
    /// Its agent has left the cluster, and has not returned.
    LEFT,
    /// It is neither a member nor in the catalog any more.
    REMOVED;

    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }

    public boolean isRoutable() {
      return this == ALIVE || this == UNSUPERVISED;
    }
  }

  /// Returns whether this node would route to the host.
  public boolean isRoutable() {
    return state.isRoutable();
  }

  Host withSelf(boolean value) {
    return new Host(name, actor, address, state, changedAtMillis, tier, meta, isLastKnown, value);
  }
}
