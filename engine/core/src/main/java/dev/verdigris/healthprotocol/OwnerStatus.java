package dev.verdigris.healthprotocol;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/// What this node concludes about an owner and its instances, apart from their own checks.
///
/// @param exceptions the instances whose verdict is not the default for `agent`
public record OwnerStatus(Agent agent, Map<String, Verdict> exceptions) {
  public static final OwnerStatus UP = new OwnerStatus(Agent.UP, Collections.emptyMap());

  /// The state of the owner itself.
  public enum Agent {
    /// Alive, or only suspected.
    UP,
    /// Declared down, or gone for another reason, and not yet supervising again.
    DOWN,
    /// Lost together with most other nodes, so the fault may be on this node's side.
    UNREACHABLE
  }

  /// The judgement of one instance.
  public enum Verdict {
    /// Its own checks decide.
    SUPERVISED,
    /// Its owner is down, but it passed, and a peer confirms that it works.
    UNSUPERVISED,
    /// Its owner is silent, and no peer confirms that it works. A later confirmation can bring it
    /// back, unless the [Outage] has dropped it.
    DROPPED,
    /// As `DROPPED`, but this node has been isolated for a short time. It is the last resort.
    LAST_KNOWN,
    /// It asks for probes from outside, and they all fail.
    UNREACHABLE,
    /// Other nodes may reach it, but this one reaches neither it nor its owner.
    UNREACHABLE_FROM_HERE
  }

  public OwnerStatus {
    exceptions =
        exceptions.isEmpty()
            ? Collections.emptyMap()
            : Collections.unmodifiableMap(new LinkedHashMap<>(exceptions));
  }

  /// Returns this status without the verdict on the [host itself][InstanceDirectory#HOST].
  public OwnerStatus withoutHost() {
    var instances = new LinkedHashMap<>(exceptions);
    return instances.remove(InstanceDirectory.HOST) == null
        ? this
        : new OwnerStatus(agent, instances);
  }

  public Verdict verdictOf(String instance) {
    return exceptions.getOrDefault(
        instance, agent == Agent.UP ? Verdict.SUPERVISED : Verdict.DROPPED);
  }
}
