package dev.verdigris.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.verdigris.agent.users.UserRequest;
import dev.verdigris.client.ClientException;
import dev.verdigris.client.Statement;
import dev.verdigris.client.VerdigrisClient;
import dev.verdigris.net.tls.CertificateAuthority;
import dev.verdigris.net.tls.CertificateFiles.Existing;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.node.status.ProblemCode;
import java.net.InetAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.sql.Connection;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Tests TLS, origins, cluster users and failed logins on running nodes.
@Timeout(120)
class ApiSecurityTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final List<Statement> SELECT = List.of(Statement.of("SELECT 1 WHERE 0"));

  @TempDir private Path directory;

  @Test
  void servesTlsAndReloadsReplacedCertificate() throws Exception {
    CertificateAuthority first = issueCertificate("first.pem");
    String tls = "api.tls = { cert_file = '%1$s/api.pem', key_file = '%1$s/api.key' }";
    try (var node = new AccessNode(directory, tls.formatted(directory))) {
      var untrusting = new VerdigrisClient(node.uri("https"), null);
      untrusting.trusting(directory.resolve("first.pem")).transact(SELECT, null);
      assertThat(negotiatedVersion(node, first)).isEqualTo(HttpClient.Version.HTTP_2);

      assertFails(untrusting, "not issued by a trusted CA");
      assertFails(new VerdigrisClient(node.uri("http"), null), "requires TLS");
      URI wrongName = URI.create("https://localhost:" + node.uri("https").getPort());
      assertFails(
          new VerdigrisClient(wrongName, null).trusting(directory.resolve("first.pem")),
          "certificate is not valid");

      issueCertificate("second.pem");
      Path utf16 = directory.resolve("utf16.pem");
      Files.writeString(
          utf16, Files.readString(directory.resolve("second.pem")), StandardCharsets.UTF_16);
      VerdigrisClient renewed = untrusting.trusting(utf16);
      await()
          .atMost(TIMEOUT)
          .ignoreException(ClientException.class)
          .untilAsserted(() -> renewed.transact(SELECT, null));
    }
  }

  private CertificateAuthority issueCertificate(String caFile) throws TlsException {
    CertificateAuthority authority = CertificateAuthority.create(Instant.now());
    authority
        .credentials()
        .save(directory.resolve(caFile), directory.resolve(caFile + ".key"), Existing.FAIL);
    authority
        .issueServer(
            List.of(InetAddress.ofLiteral("127.0.0.1")), List.of("api.example"), Instant.now())
        .save(directory.resolve("api.pem"), directory.resolve("api.key"), Existing.REPLACE);
    return authority;
  }

  private static HttpClient.Version negotiatedVersion(
      AccessNode node, CertificateAuthority authority) throws Exception {
    KeyStore trusted = KeyStore.getInstance("PKCS12");
    trusted.load(null, null);
    trusted.setCertificateEntry("ca", authority.credentials().certificate());
    var trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(trusted);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, trust.getTrustManagers(), null);
    try (HttpClient client = HttpClient.newBuilder().sslContext(context).build()) {
      HttpRequest request = HttpRequest.newBuilder(node.uri("https").resolve("/v1/health")).build();
      return client.send(request, HttpResponse.BodyHandlers.discarding()).version();
    }
  }

  private static void assertFails(VerdigrisClient client, String message) {
    assertThatThrownBy(() -> client.transact(SELECT, null))
        .isInstanceOf(ClientException.class)
        .hasMessageContaining(message);
  }

  @Test
  void probesNeedNoTokenAndThenRevealOnlyTheStatus() throws Exception {
    try (var node = new AccessNode(directory, "api.authorization.bearer-token = 'secret'")) {
      node.agent.node().catchUp().awaitReady();
      node.agent.node().problems().raise(ProblemCode.DIVERGENCE, "rows differ");
      assertThat(node.send("GET", "/v1/health/live", "", "").body()).hasContent("{\"live\":true}");
      var anonymous = node.send("GET", "/v1/health/ready", "", "");
      assertThat(anonymous.statusCode()).isEqualTo(503);
      assertThat(anonymous.body()).hasContent("{\"ready\":false}");
      assertThat(node.send("GET", "/v1/health/ready", "secret", "").body())
          .asString(StandardCharsets.UTF_8)
          .contains("rows differ");
      assertThat(node.status("GET", "/v1/health/ready", "wrong", "")).isEqualTo(401);
      assertThat(node.status("GET", "/v1/health", "", "")).isEqualTo(401);
    }
  }

  @Test
  void openApiAcceptsOnlyListedOrigins() throws Exception {
    try (var node = new AccessNode(directory, "api.cors_origins = ['https://App.example:443/']")) {
      for (String origin : List.of("http://page.example", "null", "http://app.example")) {
        assertThat(node.status("POST", "/v1/queries", "", "\"SELECT 1\"", "origin", origin))
            .isEqualTo(403);
        assertThat(node.status("OPTIONS", "/v1/queries", "", "", "origin", origin)).isEqualTo(403);
      }
      String listed = "https://app.example";
      var preflight = node.send("OPTIONS", "/v1/queries", "", "", "origin", listed);
      assertThat(preflight.statusCode()).isEqualTo(204);
      assertThat(preflight.headers().firstValue("access-control-allow-headers"))
          .contains("authorization, *");
      var response =
          node.send("POST", "/v1/transactions", "", "[\"SELECT 1 WHERE 0\"]", "origin", listed);
      assertThat(response.statusCode()).isEqualTo(200);
      assertThat(response.headers().firstValue("access-control-allow-origin")).contains(listed);

      assertFails(new VerdigrisClient(node.uri("https"), null), "does not use TLS");
      assertThatThrownBy(() -> node.addUser("app", "read", null, null))
          .hasMessageContaining("access.required = true");
    }
  }

  @Test
  void usersReachAllNodesAndRemovingTheLastOneKeepsThemClosed() throws Exception {
    try (var one = new AccessNode(directory.resolve("one"), "access.required = true")) {
      assertThat(one.queryStatus("")).as("before any user exists").isEqualTo(401);
      one.addUser("app", "read", null, null);
      String peers = "gossip.bootstrap = ['127.0.0.1:" + one.agent.gossipAddress().getPort() + "']";
      try (var other = new AccessNode(directory.resolve("other"), peers)) {
        await().atMost(TIMEOUT).until(() -> other.queryStatus("") == 401);
        assertThat(other.queryStatus("app")).isEqualTo(200);
        try (Connection session = other.logIn("app", "app")) {
          one.admin(new UserRequest.Remove("app"));
          await().atMost(TIMEOUT).until(() -> !session.isValid(10));
        }
        assertThat(other.queryStatus("app")).isEqualTo(401);
      }
    }
    try (var restarted = new AccessNode(directory.resolve("other"), "")) {
      assertThat(restarted.queryStatus("")).isEqualTo(401);
    }
  }

  @Test
  void guessingIsLimitedWithoutLockingOutOthers() throws Exception {
    try (var node = new AccessNode(directory, "access.required = true")) {
      node.addUser("app", "read", null, null);
      node.addUser("victim", "read", null, null);
      assertThat(node.queryStatus("app")).isEqualTo(200);
      var statuses = new ArrayList<Integer>();
      while (!statuses.contains(429)) {
        statuses.add(node.queryStatus("guess" + statuses.size()));
      }
      assertThat(statuses).hasSizeGreaterThan(20).containsOnly(401, 429);
      assertThat(node.queryStatus("app")).isEqualTo(200);

      await()
          .atMost(TIMEOUT)
          .pollInterval(Duration.ofMillis(1))
          .untilAsserted(() ->
              assertThatThrownBy(() -> node.logIn("victim", "guess"))
                  .hasMessageContaining("too many failed logins"));
      node.logIn("app", "app").close();
    }
  }
}
