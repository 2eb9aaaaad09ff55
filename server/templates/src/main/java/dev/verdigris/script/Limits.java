package dev.verdigris.script;

/// What one run of a script may take, so that a mistake in it does not take the process along.
///
/// @param operations steps, of which long texts and lists take more than one
/// @param outputChars of all that is written
/// @param textChars of one text
/// @param items of one array or map
public record Limits(long operations, int outputChars, int textChars, int items) {
  /// Some seconds of work, and files of up to 64 MiB.
  public static final Limits DEFAULT =
      new Limits(100_000_000, 64 * 1024 * 1024, 16 * 1024 * 1024, 1_000_000);
}
