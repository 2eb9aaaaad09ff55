package dev.verdigris.script;

/// Resource limits for one run of a script, so that a faulty script cannot take down the process.
///
/// @param operations the maximum number of steps; long strings and arrays count as several steps
/// @param outputChars the maximum length of the output
/// @param textChars the maximum length of one string
/// @param items the maximum size of one array or map
public record Limits(long operations, int outputChars, int textChars, int items) {
  /// Allows a few seconds of CPU time and files of up to 64 MiB.
  public static final Limits DEFAULT =
      new Limits(100_000_000, 64 * 1024 * 1024, 16 * 1024 * 1024, 1_000_000);

  /// Returns these limits, with strings short enough that a few of them fit into `budget`.
  public Limits within(MemoryBudget budget) {
    return new Limits(
        operations, outputChars, Math.clamp(budget.bytesMax() / 4, 1, textChars), items);
  }
}
