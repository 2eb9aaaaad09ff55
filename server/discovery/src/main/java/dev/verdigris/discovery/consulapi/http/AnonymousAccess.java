package dev.verdigris.discovery.consulapi.http;

/// What a request without a token may do.
public enum AnonymousAccess {
  /// [#WRITE] if the listener is on loopback and no user has a token, and otherwise [#NONE].
  AUTO,
  NONE,
  READ,
  /// Everything, including registration.
  WRITE
}
