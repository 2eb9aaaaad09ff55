package dev.verdigris.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.access.Role;
import dev.verdigris.access.User;
import dev.verdigris.net.tls.CertificateAuthority;
import dev.verdigris.net.tls.CertificateFiles;
import dev.verdigris.net.tls.CertificateFiles.Existing;
import dev.verdigris.net.tls.Credentials;
import dev.verdigris.net.tls.ListenerIdentity;
import dev.verdigris.net.tls.Revocations;
import dev.verdigris.postgres.sql.command.Dialect;
import dev.verdigris.postgres.startup.ListenerConfig;
import dev.verdigris.postgres.startup.ServerTls;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Properties;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests listeners that have a CA for the certificates of clients.
@Timeout(120)
class ClientCertificatesTest {
  private final Instant now = Instant.now();
  private final CertificateAuthority authority = CertificateAuthority.create(now);
  private final PostgresNode node = new PostgresNode();
  @TempDir private Path directory;

  @AfterEach
  void close() {
    node.close();
  }

  @Test
  void listenerThatRequiresACertificateRejectsAClientWithoutTlsDespiteTrust() {
    enableTls(/* requiresCertificate= */ true, /* usesTrustAuth= */ true);

    try (WireClient client = WireClient.connect(node.port())) {
      client.start("user", "admin", "database", PostgresNode.DATABASE);

      assertThat(client.untilReady()).containsExactly("E 28000", "closed");
      assertThat(client.lastError()).contains("requires TLS with a client certificate");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"postgres", "direct"})
  void optionalCertificateReplacesThePasswordOnlyIfTheCaIssuedItForTheUser(String negotiation)
      throws Exception {
    enableTls(/* requiresCertificate= */ false, /* usesTrustAuth= */ false);
    node.identities()
        .replaceUsers(
            List.of(new User("app", Role.READ, List.of(), List.of(), List.of("app.example"))));
    Credentials foreign = CertificateAuthority.create(now).issueClient("app.example", now);

    logIn(negotiation, authority.issueClient("app.example", now));
    assertThatThrownBy(() -> logIn(negotiation, authority.issueClient("other.example", now)))
        .hasMessageContaining("password authentication failed");
    assertThatThrownBy(() -> logIn(negotiation, null))
        .hasMessageContaining("password authentication failed");
    assertThatThrownBy(() -> logIn(negotiation, foreign)).isInstanceOf(SQLException.class);
  }

  private void enableTls(boolean requiresCertificate, boolean usesTrustAuth) {
    var tls =
        new ServerTls(
            new ListenerIdentity(
                authority.issueServer(List.of(InetAddress.getLoopbackAddress()), List.of(), now),
                authority.credentials().chain(),
                Revocations.NONE),
            requiresCertificate);
    var listener =
        new ListenerConfig(
            new InetSocketAddress("127.0.0.1", 0),
            false,
            usesTrustAuth,
            PostgresNode.DATABASE::equals,
            tls,
            PostgresNode.CONNECTIONS_MAX,
            Duration.ofMinutes(1),
            1 << 20,
            () -> Dialect.SQLITE);
    node.server().reconfigure(List.of(listener));
  }

  /// Logs in as `app` with a wrong password.
  ///
  /// @param client null to present no certificate
  private void logIn(String negotiation, @Nullable Credentials client) throws Exception {
    Path files = Files.createTempDirectory(directory, "client");
    Path certificate = files.resolve("cert.pem");
    Path key = files.resolve("key.pk8");
    if (client != null) {
      CertificateFiles.writeCertificates(certificate, client.chain(), Existing.FAIL);
      CertificateFiles.writeSecret(key, client.key().getEncoded());
    }
    var properties = new Properties();
    properties.setProperty("user", "app");
    properties.setProperty("password", "wrong");
    properties.setProperty("sslmode", "require");
    properties.setProperty("sslNegotiation", negotiation);
    properties.setProperty("sslcert", client == null ? "" : certificate.toString());
    properties.setProperty("sslkey", client == null ? "" : key.toString());
    String url = "jdbc:postgresql://127.0.0.1:" + node.port() + "/" + PostgresNode.DATABASE;
    DriverManager.getConnection(url, properties).close();
  }
}
