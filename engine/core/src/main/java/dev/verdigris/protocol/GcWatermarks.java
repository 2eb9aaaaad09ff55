package dev.verdigris.protocol;

/// The watermarks by which release 0.4.0 collects tombstones. Later releases only pass the applied
/// watermark on, so that 0.4.0 accepts their changes.
///
/// Times are hybrid clock times in seconds since 1970; 0 means not set.
///
/// @param appliedWatermark the node has applied every change that any member wrote before this time
/// @param gcWatermark the node rejects changes from any node whose applied watermark is below this
///     time
/// @param initialCausalLength the causal length given to rows that have no CRDT metadata; always
///     odd
public record GcWatermarks(long appliedWatermark, long gcWatermark, long initialCausalLength) {
  /// The value assumed for a node that advertises no watermarks, such as one running the first
  /// release.
  public static final GcWatermarks NONE = new GcWatermarks(0, 0, 1);

  public GcWatermarks {
    if (appliedWatermark < 0
        || gcWatermark < 0
        || initialCausalLength < 1
        || initialCausalLength % 2 == 0) {
      throw new IllegalArgumentException(
          "watermarks must not be negative and the initial causal length must be positive and odd:"
              + " applied="
              + appliedWatermark
              + " gc="
              + gcWatermark
              + " initialCausalLength="
              + initialCausalLength);
    }
  }
}
