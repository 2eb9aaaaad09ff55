package dev.verdigris.discovery.consulapi.http;

/// What a request without a token may do. Except with [#NONE], the policy of the user `anonymous`
/// applies instead if there is one.
public enum AnonymousAccess {
  /// [#WRITE] if the listener is on loopback and the node requires no token, and otherwise [#NONE].
  AUTO,
  NONE,
  READ,
  /// Everything, including registration.
  WRITE
}
