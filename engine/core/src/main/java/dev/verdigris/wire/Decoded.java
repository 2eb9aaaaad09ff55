package dev.verdigris.wire;

/// The result of decoding a well-formed frame.
///
/// @param <M> the codec's message type
public sealed interface Decoded<M> {
  /// @param skipped the number of elements skipped because their kind is unknown. It should be
  ///     nonzero only during a rolling upgrade, so callers should count it
  record Known<M>(M message, int skipped) implements Decoded<M> {}

  /// A message of a kind that a newer release may send. It is skipped and is not an error.
  ///
  /// @param kind the first byte of the frame, from 0 to 255
  record Unknown<M>(int kind) implements Decoded<M> {}
}
