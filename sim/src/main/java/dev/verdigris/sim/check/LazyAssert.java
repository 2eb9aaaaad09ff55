package dev.verdigris.sim.check;

import dev.verdigris.model.InvariantViolationError;
import java.util.function.Supplier;

/// Assertions with lazily built messages, because checks run millions of times and almost always
/// pass.
public final class LazyAssert {
  private LazyAssert() {}

  /// Throws [InvariantViolationError] if `condition` is false.
  public static void check(boolean condition, Supplier<String> otherwise) {
    if (!condition) {
      throw new InvariantViolationError(otherwise.get());
    }
  }
}
