package dev.verdigris.protocol;

/// The reason that a sync session ended.
public enum SyncEnd {
  /// Both sides completed the exchange.
  DONE,
  REJECTED,
  /// The stream or connection failed, or could not be opened.
  BROKEN,
  /// The peer did not respond in time.
  TIMED_OUT,
  /// The peer violated the protocol.
  MALFORMED,
  /// The local database could not be read.
  STORE_FAILED
}
