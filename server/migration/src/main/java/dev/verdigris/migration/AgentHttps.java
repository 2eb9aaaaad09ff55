package dev.verdigris.migration;

import static dev.verdigris.admin.JsonFields.at;
import static dev.verdigris.admin.JsonFields.flag;
import static dev.verdigris.admin.JsonFields.text;
import static dev.verdigris.admin.JsonFields.texts;

import dev.verdigris.component.SslContexts;
import dev.verdigris.config.TomlText;
import dev.verdigris.net.tls.Credentials;
import dev.verdigris.net.tls.KeyFiles;
import dev.verdigris.net.tls.TlsException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The certificate of an agent's HTTPS port, and its rule for clients.
///
/// @param clientCa the CAs of which a client needs a certificate; null if it needs none
record AgentHttps(KeyFiles files, @Nullable Path clientCa) {
  private static final String TLS_TABLE = "[discovery.consul_api_tls]";
  private static final String MTLS_TABLE = "[discovery.consul_api_mtls]";

  /// For messages.
  static final String TABLES = TLS_TABLE + " or " + MTLS_TABLE;

  static boolean isConfiguredIn(String toml) {
    return toml.contains(TLS_TABLE) || toml.contains(MTLS_TABLE);
  }

  /// Returns null if the agent has no HTTPS port, or if a node cannot serve it under the same rule.
  ///
  /// @param losses receives what a take-over would not keep
  static @Nullable AgentHttps read(ConsulAgent agent, AgentFiles config, Consumer<Loss> losses) {
    if (agent.listeners("HTTPSAddrs").isEmpty()) {
      return null;
    }
    // Current releases have these fields once for each protocol.
    Object tls = Objects.requireNonNullElse(at(agent.settings(), "TLS", "HTTPS"), agent.settings());
    if (text(tls, "TLSMinVersion").endsWith("3")
        || config.setting(keys("tls_min_version")).endsWith("3")
        || !config.setting(keys("tls_cipher_suites")).isEmpty()
        || !texts(tls, "CipherSuites").isEmpty()
        || !texts(tls, "TLSCipherSuites").isEmpty()) {
      losses.accept(
          Loss.Kind.TLS_VERSIONS.of(
              "tls_min_version or tls_cipher_suites; a node accepts TLS 1.2 and 1.3, with Java's"
                  + " default cipher suites"));
    }
    try {
      return load(tls, config);
    } catch (TlsException | IllegalArgumentException unusable) {
      losses.accept(Loss.Kind.HTTPS.of("the HTTPS port would be closed: " + unusable.getMessage()));
      return null;
    }
  }

  private static AgentHttps load(Object tls, AgentFiles config) throws TlsException {
    if (!(at(tls, "VerifyIncoming") instanceof Boolean verifiesClients)) {
      throw new IllegalArgumentException(
          "the agent does not report whether it has verify_incoming");
    }
    // The API hides the name of the key's file, and may not show what a reload has changed.
    var files =
        new KeyFiles(
            path("cert_file", config.settingOr(tls, "CertFile", keys("cert_file"))),
            path("key_file", config.setting(keys("key_file"))));
    boolean requiresCertificate =
        verifiesClients
            || flag(tls, "VerifyIncomingHTTPS")
            || config.setting(keys("verify_incoming")).equals("true")
            || config.setting("verify_incoming_https").equals("true");
    String caFile = config.settingOr(tls, "CAFile", keys("ca_file"));
    String authorities =
        caFile.isEmpty() ? config.settingOr(tls, "CAPath", keys("ca_path")) : caFile;
    Path clientCa = requiresCertificate ? path("ca_file", authorities) : null;
    var _ =
        SslContexts.create(
            Credentials.load(files), clientCa == null ? null : SslContexts.trustOnly(clientCa));
    return new AgentHttps(files, clientCa);
  }

  /// Returns the keys of a TLS setting, in the order of their precedence.
  private static String[] keys(String name) {
    return new String[] {"tls.https." + name, "tls.defaults." + name, name};
  }

  private static Path path(String setting, String value) {
    if (!Path.of(value).isAbsolute()) {
      throw new IllegalArgumentException(
          "set the agent's " + setting + " to an absolute path, in a file of --consul-config");
    }
    return Path.of(value);
  }

  AgentHttps copyTo(CopiedSecrets secrets) throws IOException, TlsException {
    return new AgentHttps(
        secrets.copyKeyPair(CopiedSecrets.HTTPS, files),
        clientCa == null ? null : secrets.copyAuthorities(CopiedSecrets.HTTPS, clientCa));
  }

  String toToml(List<String> addresses) {
    return "\n"
        + (clientCa == null ? TLS_TABLE : MTLS_TABLE)
        + "\naddr = "
        + ConfigFragment.list(addresses)
        + "\ncert_file = "
        + TomlText.quote(files.certificate())
        + "\nkey_file = "
        + TomlText.quote(files.key())
        + (clientCa == null ? "" : "\nca_file = " + TomlText.quote(clientCa))
        + "\n";
  }
}
