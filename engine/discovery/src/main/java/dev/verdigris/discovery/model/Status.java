package dev.verdigris.discovery.model;

import org.jspecify.annotations.Nullable;

/// The result of a health check, from best to worst.
public enum Status {
  PASSING("passing"),
  WARNING("warning"),
  CRITICAL("critical");

  private final String label;

  Status(String label) {
    this.label = label;
  }

  /// Returns the status with this label, or null if there is none.
  public static @Nullable Status parse(String label) {
    return switch (label) {
      case "passing" -> PASSING;
      case "warning" -> WARNING;
      case "critical" -> CRITICAL;
      default -> null;
    };
  }

  /// Returns the name that tables and APIs use.
  public String label() {
    return label;
  }

  public Status worst(Status other) {
    return compareTo(other) >= 0 ? this : other;
  }
}
