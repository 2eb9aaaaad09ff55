package dev.verdigris.discovery.hosts;

import dev.verdigris.healthprotocol.HostStatus;
import dev.verdigris.model.ActorId;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What this node knows about a host. It is stored as one row, of which the view `verdigris_hosts` shows all but
/// `status`.
///
/// @param name the host's name in the catalog or, without one, its gossip address
/// @param actor null if the host has another name now, or was removed before this node knew it
/// @param address without a port; empty if `actor` is null
/// @param changedAtMillis the Unix time at which this node saw `state` change
/// @param tier one of the [dev.verdigris.discovery.catalog.LatencyTiers]
/// @param isLastKnown whether the host was routable when this node became isolated
/// @param bootId null if it is unknown
/// @param status what the state follows from; null if the host is not being judged
public record Host(
    String name,
    @Nullable ActorId actor,
    String address,
    State state,
    long changedAtMillis,
    int tier,
    Map<String, String> meta,
    boolean isLastKnown,
    boolean isSelf,
    @Nullable String bootId,
    @Nullable HostStatus status) {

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

    static State of(HostStatus status) {
      return switch (status.verdict()) {
        case SUPERVISED -> ALIVE;
        case UNSUPERVISED -> UNSUPERVISED;
        case LAST_KNOWN, UNREACHABLE, UNREACHABLE_FROM_HERE -> UNREACHABLE;
        case DROPPED -> status.hasLeft() ? LEFT : DOWN;
      };
    }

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

  /// Returns false if the host is named by its address. A node name has no colon.
  boolean hasNodeName() {
    return !name.contains(":");
  }

  Host withSelf(boolean value, @Nullable String newBootId) {
    return new Host(
        name,
        actor,
        address,
        state,
        changedAtMillis,
        tier,
        meta,
        isLastKnown,
        value,
        newBootId,
        status);
  }
}
