package dev.verdigris.discovery.definition;

import dev.verdigris.discovery.model.Status;
import java.time.Duration;

/// A health check to register.
///
/// @param serviceId empty for a check of the node
/// @param initialStatus the status until the first result
/// @param deregisterAfter how long the check may be critical before its instance is removed; zero
///     for no limit
public record CheckDefinition(
    String id,
    String name,
    String serviceId,
    String notes,
    Status initialStatus,
    Probe probe,
    Thresholds thresholds,
    Duration deregisterAfter) {

  /// The numbers of consecutive results that change the status. Each is at least 1.
  public record Thresholds(int passing, int warning, int critical) {
    public static final Thresholds IMMEDIATE = new Thresholds(1, 1, 1);
  }
}
