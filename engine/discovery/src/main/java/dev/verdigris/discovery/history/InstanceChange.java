package dev.verdigris.discovery.history;

import dev.verdigris.discovery.model.Instance;
import java.util.Locale;

/// A change of how lookups on this node treat an instance.
///
/// @param atMillis the Unix time, by this node's clock
/// @param address with the port, if the instance has one
/// @param evidence the label of the rank by which the instance is returned, or `none`
/// @param detail the output of the failing check, or the reason for a maintenance
public record InstanceChange(
    long atMillis,
    Subject subject,
    String address,
    State before,
    State after,
    String evidence,
    String reason,
    String detail) {

  /// Ends the reason of an instance that is returned with a warning.
  static final String IS_WARNING = " is warning";

  /// Identifies an instance.
  public record Subject(String service, String node, String id, String datacenter) {
    public static Subject of(Instance instance) {
      return new Subject(
          instance.service().name(),
          instance.node().name(),
          instance.service().id(),
          instance.node().datacenter());
    }
  }

  /// How lookups treat an instance. The names are stored.
  public enum State {
    RETURNED,
    LEFT_OUT,
    /// It is not registered, or it belongs to another region and no failover uses it.
    ABSENT,
    /// This node was not answering.
    UNKNOWN;

    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  InstanceChange withBefore(State state) {
    return new InstanceChange(atMillis, subject, address, state, after, evidence, reason, detail);
  }

  boolean isWarning() {
    return reason.endsWith(IS_WARNING);
  }

  /// Returns a word for the change or, if the answer is the same, for the new state.
  public String label() {
    if (after == State.RETURNED) {
      return before == State.LEFT_OUT || before == State.ABSENT ? "entered" : "in";
    } else if (before == State.RETURNED) {
      return "left";
    }
    return after == State.ABSENT ? "removed" : "out";
  }
}
