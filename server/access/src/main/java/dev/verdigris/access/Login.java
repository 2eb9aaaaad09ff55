package dev.verdigris.access;

/// A proof that was accepted, and whose it is.
///
/// Good until the rules change; [Identities#now] says what became of it.
public record Login(Identity identity, Proof proof) {
  /// What somebody has shown.
  public sealed interface Proof {
    record Password(PasswordHash hash) implements Proof {}

    record Token(TokenHash hash) implements Proof {}

    record Certificate(String commonName) implements Proof {}

    /// Nothing was asked.
    record None() implements Proof {}
  }
}
