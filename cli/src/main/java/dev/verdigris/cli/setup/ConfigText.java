package dev.verdigris.cli.setup;

import static dev.verdigris.config.TomlText.quote;

import dev.verdigris.config.DefaultPaths;
import dev.verdigris.config.TomlText;
import dev.verdigris.pki.Applicant;
import dev.verdigris.pki.Endpoint;
import dev.verdigris.pki.PkiFiles;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The configuration file that `init` and `join` write.
///
/// @param bind the local gossip address, which differs from the node's behind NAT
/// @param api the address of the HTTP API
/// @param datacenter null to leave it unset
record ConfigText(
    NodeLayout layout, Applicant node, String bind, String api, @Nullable String datacenter) {
  /// A TOML string, or an array of strings.
  private static final String VALUE = "\"[^\"]*\"|'[^']*'|\\[(?:\"[^\"]*\"|'[^']*'|#.*|[\\s,])*+]";

  private static final String DEFAULT_API = "127.0.0.1:8080";

  /// The API address in the container image's file, which is otherwise that of the other packages.
  private static final String IMAGE_API = "0.0.0.0:8080";

  /// The settings of the packages' configuration file.
  private static final List<String> PACKAGED =
      List.of(
          "[db]",
          "path = \"/var/lib/verdigris/state.db\"",
          "schema_paths = [\"/etc/verdigris/schema\"]",
          "[api]",
          "bind_addr = " + quote(DEFAULT_API),
          "[gossip]",
          "bind_addr = \"127.0.0.1:8787\"",
          "plaintext = true");

  /// The lines that an installation in `/etc/corrosion` lacks.
  private static final List<String> PACKAGED_ADMIN =
      List.of("[admin]", "uds_path = " + quote(DefaultPaths.ADMIN_SOCKET));

  /// Returns whether a file has no settings other than the packaged ones, so that replacing it loses
  /// nothing.
  static boolean isUnedited(String text) {
    List<String> settings =
        text.lines()
            .map(String::strip)
            .filter(line -> !line.isEmpty() && !line.startsWith("#"))
            .filter(line -> !PACKAGED_ADMIN.contains(line))
            .map(line -> line.replace("/etc/corrosion/", "/etc/verdigris/"))
            .map(line -> line.replace(IMAGE_API, DEFAULT_API))
            .toList();
    return settings.isEmpty() || settings.equals(PACKAGED);
  }

  /// Returns the API address for the file that replaces `text`. The image's address is kept, so that a
  /// published port continues to work.
  static String defaultApi(String text) {
    Matcher address = key("bind_addr").matcher(text);
    boolean isImage =
        isUnedited(text) && address.find() && address.group(1).equals(quote(IMAGE_API));
    return isImage ? IMAGE_API : DEFAULT_API;
  }

  /// Returns whether a file was written for this layout, so that [#update] can keep its other settings.
  static boolean isGenerated(String text, NodeLayout layout) {
    return text.contains("directory = " + quote(layout.pki().directory()))
        && Stream.of("api", "gossip", "pki", "discovery")
            .allMatch(name -> header(name).matcher(text).find());
  }

  /// Returns a generated file with the settings that depend on the host and its cluster. The node is a
  /// signer if it has the signer's address.
  ///
  /// @param bootstrap peers to add to the present ones
  String update(String text, Endpoint signer, List<Endpoint> bootstrap) {
    Matcher present = key("bootstrap").matcher(text);
    String list = present.find() && present.group(1).startsWith("[") ? present.group(1) : "[]";
    String added =
        bootstrap.stream()
            .map(TomlText::quote)
            .filter(peer -> !list.contains(peer))
            .collect(Collectors.joining(", "));
    String result =
        set(
            text,
            "gossip",
            "bootstrap",
            "[" + added + (added.isEmpty() || list.equals("[]") ? "" : ", ") + list.substring(1));
    result = set(result, "pki", "signer", quote(signer));
    result = set(result, "pki", "bind_addr", signer.equals(node.endpoint()) ? quote(bind) : null);
    return datacenter == null ? result : set(result, "discovery", "datacenter", quote(datacenter));
  }

  /// Returns a generated file with this node's name and gossip addresses.
  String withIdentity(String text) {
    String result = set(text, "gossip", "bind_addr", quote(bind));
    result =
        set(
            result,
            "gossip",
            "external_addr",
            bind.equals(node.endpoint().toString()) ? null : quote(node.endpoint()));
    return set(result, "discovery", "node_name", quote(node.name()));
  }

  /// Returns the URL at which this host's clients reach the API.
  String apiUrl() {
    return "https://" + api.replaceFirst("^(0\\.0\\.0\\.0|\\[::]):", "127.0.0.1:");
  }

  String withDefaultBackups(String text) {
    String setting =
        "# Receives daily backups, unless [backup] specifies another destination.\n"
            + "default_backup_folder = "
            + quote(layout.backups());
    return text.replace("\n\n[api]\n", "\n" + setting + "\n\n[api]\n");
  }

  String withApi(String text) {
    return set(text, "api", "bind_addr", quote(api));
  }

  /// Replaces or adds a key in a section, or removes it if `value` is null.
  static String set(String text, String section, String name, @Nullable String value) {
    Matcher header = header(section).matcher(text);
    int start = header.find() ? header.end() : text.length();
    Matcher next = header("[^]\"']+]?").matcher(text);
    int end = next.find(start) ? next.start() : text.length();
    String line = value == null ? "" : name + " = " + value;
    Matcher present = key(name).matcher(text).region(start, end);
    return present.find()
        ? text.substring(0, present.start()) + line + text.substring(present.end())
        : text.substring(0, start) + (value == null ? "" : line + "\n") + text.substring(start);
  }

  private static Pattern header(String section) {
    return Pattern.compile("(?m)^\\x{feff}?\\h*\\[" + section + "].*\\R");
  }

  private static Pattern key(String name) {
    return Pattern.compile("(?m)^\\h*" + name + "\\h*=\\h*(" + VALUE + ")");
  }

  /// Returns the text of a new file, which [#withIdentity] and [#update] complete.
  String render() {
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
    bind_addr = ""
    bootstrap = []

    [gossip.tls]
    cert_file = %5$s
    key_file = %5$s
    ca_file = %6$s
    crl_file = %7$s

    [gossip.tls.client]
    cert_file = %5$s
    key_file = %5$s

    # Renews the certificate above, and receives revocations.
    [pki]
    directory = %8$s
    signer = ""

    [discovery]
    node_name = ""
    %9$s\
    """
        .formatted(
            quote(layout.database()),
            quote(layout.schema()),
            quote(api),
            quote(layout.adminToken()),
            quote(pki.node()),
            quote(pki.authority()),
            quote(pki.revocations()),
            quote(pki.directory()),
            adminSocket == null ? "" : "\n[admin]\nuds_path = " + quote(adminSocket) + "\n");
  }
}
