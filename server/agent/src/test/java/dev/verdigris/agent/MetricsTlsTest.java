package dev.verdigris.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.component.SslContexts;
import dev.verdigris.config.Config;
import dev.verdigris.config.ConfigException;
import dev.verdigris.net.tls.CertificateAuthority;
import dev.verdigris.net.tls.CertificateFiles;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class MetricsTlsTest {
  private static final String TLS =
      """
      telemetry.prometheus.tls.cert_file = '%1$s/cert.pem'
      telemetry.prometheus.tls.key_file = '%1$s/key.pem'
      """;

  @TempDir private Path directory;

  @Test
  void servesOnlyTlsUntilAReloadRemovesTheKeys() throws Exception {
    var authority = CertificateAuthority.create(Instant.now());
    CertificateFiles.writeCertificates(
        directory.resolve("ca.pem"),
        authority.credentials().chain(),
        CertificateFiles.Existing.FAIL);
    authority
        .issueServer(List.of(InetAddress.getLoopbackAddress()), List.of(), Instant.now())
        .save(
            directory.resolve("cert.pem"),
            directory.resolve("key.pem"),
            CertificateFiles.Existing.FAIL);
    var trusted = SslContexts.create(null, SslContexts.trustOnly(directory.resolve("ca.pem")));

    try (Agent agent = Agent.start(Config.load(write(TLS), Map.of()));
        HttpClient client = HttpClient.newBuilder().sslContext(trusted).build()) {
      assertThat(scrape(client, "https", agent)).contains("\nverdigris_healthy 1");
      assertThat(scrape(client, "http", agent)).contains("requires TLS");

      write(TLS.replace("cert.pem", "missing.pem"));
      agent.reload();
      assertThat(scrape(client, "https", agent)).contains("\nverdigris_healthy 1");

      write("");
      agent.reload();
      assertThat(scrape(client, "http", agent)).contains("\nverdigris_healthy 1");
    }
  }

  @Test
  void certificateWithoutKeyIsRejected() throws IOException {
    Path file = write(TLS.lines().findFirst().orElseThrow());
    assertThatThrownBy(() -> Config.load(file, Map.of()))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("telemetry.prometheus.tls.key_file");
  }

  private Path write(String keys) throws IOException {
    String common =
        """
        db.path = '%1$s/state.db'
        api.bind_addr = '127.0.0.1:0'
        gossip.bind_addr = '127.0.0.1:0'
        gossip.plaintext = true
        admin.uds_path = '%1$s/admin.sock'
        telemetry.prometheus.bind_addr = '127.0.0.1:0'
        """;
    return Files.writeString(
        directory.resolve("config.toml"), (common + keys).formatted(directory));
  }

  private static String scrape(HttpClient client, String scheme, Agent agent) throws Exception {
    int port = Objects.requireNonNull(agent.metricsAddress()).getPort();
    var request = HttpRequest.newBuilder(URI.create(scheme + "://127.0.0.1:" + port + "/metrics"));
    return client.send(request.build(), HttpResponse.BodyHandlers.ofString()).body();
  }
}
