package dev.verdigris.cli.setup;

import dev.verdigris.pki.Applicant;
import dev.verdigris.pki.Endpoint;
import dev.verdigris.pki.PkiFiles;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/// The configuration file that `init` and `join` write.
///
/// @param bind the local gossip address, which differs from the node's behind NAT
/// @param api the address of the HTTP API
record ConfigText(NodeLayout layout, Applicant node, String bind, String api) {
  /// The settings of the packages' configuration file.
  private static final List<String> PACKAGED =
      List.of(
          "[db]",
          "path = \"/var/lib/verdigris/state.db\"",
          "schema_paths = [\"/etc/corrosion/schema\"]",
          "[api]",
          "bind_addr = \"127.0.0.1:8080\"",
          "[gossip]",
          "bind_addr = \"127.0.0.1:8787\"",
          "plaintext = true");

  /// Returns whether a file has no settings other than the packaged ones, so that replacing it loses
  /// nothing.
  static boolean isUnedited(String text) {
    List<String> settings =
        text.lines()
            .map(String::strip)
            .filter(line -> !line.isEmpty() && !line.startsWith("#"))
            .toList();
    return settings.isEmpty() || settings.equals(PACKAGED);
  }

  /// Returns the file's text. The node is the signer if it has the signer's address.
  String render(Endpoint signer, List<Endpoint> bootstrap) {
    PkiFiles pki = layout.pki();
    Path adminSocket = layout.adminSocket();
    return """
    [db]
    path = %1$s
    # Files named *.sql in this directory define replicated tables. Apply them with `verdigris reload`.
    schema_paths = [%2$s]

    [api]
    bind_addr = %3$s
    authorization.bearer-token-file = %4$s

    [api.tls]
    cert_file = %5$s
    key_file = %5$s
    ca_file = %6$s

    [access]
    required = true

    [limits]
    read_timeout_secs = 60
    write_timeout_secs = 30

    [gossip]
    bind_addr = %7$s
    %8$sbootstrap = [%9$s]

    [gossip.tls]
    cert_file = %5$s
    key_file = %5$s
    ca_file = %6$s
    crl_file = %10$s

    [gossip.tls.client]
    cert_file = %5$s
    key_file = %5$s

    # Renews the certificate above, and receives revocations.
    [pki]
    directory = %11$s
    signer = %12$s
    %13$s
    [discovery]
    node_name = %14$s
    %15$s\
    """
        .formatted(
            quote(layout.database()),
            quote(layout.schema()),
            quote(api),
            quote(layout.adminToken()),
            quote(pki.node()),
            quote(pki.authority()),
            quote(bind),
            bind.equals(node.endpoint().toString())
                ? ""
                : "external_addr = " + quote(node.endpoint()) + "\n",
            bootstrap.stream().map(ConfigText::quote).collect(Collectors.joining(", ")),
            quote(pki.revocations()),
            quote(pki.directory()),
            quote(signer),
            signer.equals(node.endpoint()) ? "bind_addr = " + quote(bind) + "\n" : "",
            quote(node.name()),
            adminSocket == null ? "" : "\n[admin]\nuds_path = " + quote(adminSocket) + "\n");
  }

  /// Returns a TOML basic string.
  private static String quote(Object value) {
    var quoted = new StringBuilder("\"");
    for (char each : value.toString().toCharArray()) {
      if (each == '"' || each == '\\') {
        quoted.append('\\').append(each);
      } else if (Character.isISOControl(each)) {
        quoted.append('\\').append("u%04x".formatted((int) each));
      } else {
        quoted.append(each);
      }
    }
    return quoted.append('"').toString();
  }
}
