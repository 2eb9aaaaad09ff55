package dev.verdigris.access;

/// An accepted credential and the user that it belongs to.
///
/// It is valid until the users change; [Identities#revalidate] then returns its current identity.
public record Login(Identity identity, Credential credential) {
  /// The credential that a client presented.
  public sealed interface Credential {
    record Password(PasswordHash hash) implements Credential {}

    record Token(TokenHash hash) implements Credential {}

    record Certificate(String commonName) implements Credential {}

    /// No credential was required.
    record None() implements Credential {}
  }
}
