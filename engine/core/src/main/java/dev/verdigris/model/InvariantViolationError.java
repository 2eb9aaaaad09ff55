package dev.verdigris.model;

/// Thrown when an internal invariant is violated, which indicates a bug. Only the top level of a
/// thread catches it, and then stops the node. The simulator prints the seed.
public final class InvariantViolationError extends Error {
  private static final long serialVersionUID = 1;

  public InvariantViolationError(String invariant) {
    super(invariant);
  }

  /// @throws InvariantViolationError if `condition` is false
  public static void check(boolean condition, String invariant) {
    if (!condition) {
      throw new InvariantViolationError(invariant);
    }
  }
}
