package dev.verdigris.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.List;
import java.util.concurrent.Semaphore;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests HTTPS. Nodes do not serve TLS themselves, but a proxy in front of them may.
@Timeout(120)
class HttpsTest {
  private static final char[] PASSWORD = "password".toCharArray();

  /// Holds and trusts a self-signed certificate for `localhost`.
  private static SSLContext tlsContext;

  private final SSLSocketFactory originalFactory = HttpsURLConnection.getDefaultSSLSocketFactory();

  @BeforeAll
  static void createTlsContext(@TempDir Path directory)
      throws IOException, InterruptedException, GeneralSecurityException {
    Path file = directory.resolve("keys");
    int status =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
                "-J-XX:TieredStopAtLevel=1",
                "-genkeypair",
                "-keyalg",
                "EC",
                "-dname",
                "CN=localhost",
                "-alias",
                "a",
                "-ext",
                "san=dns:localhost",
                "-keystore",
                file.toString(),
                "-storepass",
                new String(PASSWORD))
            .inheritIO()
            .start()
            .waitFor();
    assertThat(status).isZero();
    KeyStore keys = KeyStore.getInstance("PKCS12");
    try (InputStream in = Files.newInputStream(file)) {
      keys.load(in, PASSWORD);
    }
    var keyManagers = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    keyManagers.init(keys, PASSWORD);
    var trusted = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trusted.init(keys);
    tlsContext = SSLContext.getInstance("TLS");
    tlsContext.init(keyManagers.getKeyManagers(), trusted.getTrustManagers(), null);
  }

  @BeforeEach
  void trustTestCertificate() {
    HttpsURLConnection.setDefaultSSLSocketFactory(tlsContext.getSocketFactory());
  }

  @AfterEach
  void restoreSocketFactory() {
    HttpsURLConnection.setDefaultSSLSocketFactory(originalFactory);
  }

  private static Subscription subscribe(ScriptedNode node, String host) {
    var address = URI.create("https://" + host + ":" + node.uri().getPort());
    return new VerdigrisClient(address, null).subscribe(Statement.of("SELECT 1"));
  }

  @Test
  void httpsStreamRequiresCertificateMatchingHost() throws Exception {
    try (var node = new ScriptedNode(tlsContext.getServerSocketFactory())) {
      node.sendsAndStaysOpen("{\"columns\":[\"1\"]}\n", "corro-query-id: a");
      try (Subscription subscription = subscribe(node, "localhost")) {
        assertThat(subscription.iterator().next()).isEqualTo(new LiveEvent.Start(List.of("1")));
      }
      assertThatThrownBy(() -> subscribe(node, "127.0.0.1"))
          .isInstanceOf(ClientException.class)
          .hasMessageContaining("127.0.0.1");
    }
  }

  /// Also checks that the client presents its certificate when the server requests one.
  @Test
  void reusesTlsConnectionUntilServerClosesIt() throws Exception {
    var closed = new Semaphore(0);
    try (var node =
        new RawHttpServer(
            tlsContext.getServerSocketFactory(),
            client -> {
              ((SSLSocket) client.socket).setNeedClientAuth(true);
              for (int i = 0; i < 4 && client.readRequest(); i++) {
                client.send(RawHttpServer.RESPONSE);
              }
              client.socket.close();
              closed.release();
            })) {
      var client = new VerdigrisClient(URI.create("https://localhost:" + node.port()), null);
      for (int i = 1; i <= 12; i++) {
        assertThat(client.transact(List.of(), null).version()).isEqualTo(1);
        if (i % 4 == 0) {
          closed.acquire();
        }
      }
      assertThat(node.connections()).isEqualTo(3);
      URI alias = URI.create("https://127.0.0.1:" + node.port());
      assertThatThrownBy(() -> new VerdigrisClient(alias, null).transact(List.of(), null))
          .isInstanceOf(ClientException.class)
          .hasMessageContaining("127.0.0.1");
    }
  }
}
