package dev.verdigris.healthprotocol;

import java.time.Duration;
import java.util.List;

/// How peers test an instance. They always test its port, and also run the checks listed here.
///
/// @param endpointHash differs for a registration with another name, address or port
/// @param checks those that peers may run, in the order of [HealthEffect.RunCheck#index]
/// @param isComplete whether passing all these tests is the evidence that the instance's definition
///     asks for. If not, it counts only for a short time
public record ProbePlan(long endpointHash, List<Check> checks, boolean isComplete) {
  /// @param isPortTest whether the check only opens a TCP connection
  public record Check(Duration interval, boolean isPortTest) {}

  /// The result of one run of a check by a peer.
  public enum Outcome {
    PASSED,
    /// The instance reports that it does not work, or does not respond in time.
    FAILED,
    /// The check's endpoint refuses this peer, so it may be for the owner alone.
    INCONCLUSIVE
  }

  public ProbePlan {
    checks = List.copyOf(checks);
  }

  ProbePlan withoutChecks() {
    return new ProbePlan(endpointHash, List.of(), true);
  }
}
