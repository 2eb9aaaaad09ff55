package dev.verdigris.healthprotocol;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/// What this node concludes about an owner and its instances, apart from their own checks.
///
/// @param exceptions the instances whose verdict is not the default for `liveness`
public record OwnerStatus(NodeLiveness liveness, Map<String, Verdict> exceptions) {
  public static final OwnerStatus UP = new OwnerStatus(NodeLiveness.ALIVE, Collections.emptyMap());
  public static final OwnerStatus FAILED =
      new OwnerStatus(NodeLiveness.FAILED, Collections.emptyMap());
  public static final OwnerStatus EXTERNAL =
      new OwnerStatus(NodeLiveness.EXTERNAL, Collections.emptyMap());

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

  /// Returns the status of an owner whose agent is down.
  static OwnerStatus down(Map<String, Verdict> exceptions) {
    boolean keepsAny =
        exceptions.containsValue(Verdict.UNSUPERVISED)
            || exceptions.containsValue(Verdict.UNREACHABLE_FROM_HERE);
    return new OwnerStatus(keepsAny ? NodeLiveness.UNSUPERVISED : NodeLiveness.FAILED, exceptions);
  }

  /// Returns this status without the verdict on the [host itself][InstanceDirectory#HOST].
  public OwnerStatus withoutHost() {
    var instances = new LinkedHashMap<>(exceptions);
    if (instances.remove(InstanceDirectory.HOST) == null) {
      return this;
    }
    return liveness.isDown() ? down(instances) : new OwnerStatus(liveness, instances);
  }

  public Verdict verdictOf(String instance) {
    return exceptions.getOrDefault(
        instance,
        switch (liveness) {
          case ALIVE, EXTERNAL -> Verdict.SUPERVISED;
          case UNSUPERVISED, FAILED, UNREACHABLE -> Verdict.DROPPED;
        });
  }
}
