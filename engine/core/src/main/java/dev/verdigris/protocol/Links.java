package dev.verdigris.protocol;

import dev.verdigris.model.NodeAddress;
import java.time.Duration;

/// The state of the driver's links to its peers, which the state machine reads during a step.
@FunctionalInterface
public interface Links {
  /// Links that carry everything at once.
  Links UNLIMITED = _ -> Duration.ZERO;

  /// Returns the length of the queue for a peer: how long its oldest message has waited or, if that is longer,
  /// how long it will take to send.
  Duration queueDelay(NodeAddress peer);
}
