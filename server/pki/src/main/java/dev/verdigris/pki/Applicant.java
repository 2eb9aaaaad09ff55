package dev.verdigris.pki;

/// A host that is becoming a node.
///
/// @param name unique in the cluster, ignoring case
/// @param endpoint its gossip address
public record Applicant(String name, Endpoint endpoint) {
  /// The limit of a certificate's common name (RFC 5280 appendix A).
  private static final int NAME_CHARS_MAX = 64;

  /// @throws IllegalArgumentException if the name is invalid
  public Applicant {
    if (name.length() > NAME_CHARS_MAX || !Endpoint.DNS_NAME.matcher(name).matches()) {
      throw new IllegalArgumentException(
          "a node name must have at most "
              + NAME_CHARS_MAX
              + " letters, digits, - and _, with dots between them; specify one with --name");
    }
  }
}
