package dev.verdigris.discovery;

import static dev.verdigris.discovery.TestNodes.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import dev.verdigris.component.SslContexts;
import dev.verdigris.discovery.TestNodes.TestNode;
import dev.verdigris.discovery.catalog.Topic;
import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.Status;
import dev.verdigris.io.ReservedPort;
import dev.verdigris.net.tls.CertificateAuthority;
import dev.verdigris.net.tls.CertificateFiles;
import dev.verdigris.net.tls.Credentials;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyServerBuilder;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests each type of check on a real node, against servers on loopback.
class ChecksTest {
  private static final InetSocketAddress ANY_PORT =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
  private static final CertificateAuthority AUTHORITY = CertificateAuthority.create(Instant.now());
  private static final AtomicInteger CHANGING_STATUS = new AtomicInteger(200);
  private static final AtomicInteger REQUESTS = new AtomicInteger();

  @TempDir private static Path directory;
  private static TestNodes nodes;
  private static TestNode node;
  private static HttpServer http;
  private static HttpsServer https;
  private static HttpsServer underExpiredRoot;

  @BeforeAll
  static void start() throws Exception {
    http = HttpServer.create(ANY_PORT, 0);
    https = HttpsServer.create(ANY_PORT, 0);
    https.setHttpsConfigurator(new HttpsConfigurator(serverContext(AUTHORITY)));
    // The root has expired after it issued a certificate that is still valid.
    KeyPair keys = CertificateAuthority.newKeys();
    Instant now = Instant.now();
    var issuer = CertificateAuthority.create("old", keys, Instant.EPOCH, now.plusSeconds(86_400));
    var expired = CertificateAuthority.create("old", keys, Instant.EPOCH, now.minusSeconds(60));
    underExpiredRoot = HttpsServer.create(ANY_PORT, 0);
    underExpiredRoot.setHttpsConfigurator(new HttpsConfigurator(serverContext(issuer)));
    for (HttpServer each : List.of(http, https, underExpiredRoot)) {
      each.createContext("/", ChecksTest::respond);
      each.start();
    }
    nodes = new TestNodes(directory);
    node = nodes.add("a");
    Path caFile = directory.resolve("ca.pem");
    node.caFile = caFile;
    CertificateFiles.writeCertificates(
        caFile,
        List.of(AUTHORITY.credentials().certificate(), expired.credentials().certificate()),
        CertificateFiles.Existing.FAIL);
    node.servicePaths.add(Files.createDirectory(directory.resolve("services")));
    node.start();
  }

  private static SSLContext serverContext(CertificateAuthority issuer) throws Exception {
    Credentials server = issuer.issueServer(List.of(), List.of("web.test"), Instant.now());
    return SslContexts.create(server, null);
  }

  private static void respond(HttpExchange exchange) throws IOException {
    String path = exchange.getRequestURI().getPath().substring(1);
    String body =
        exchange.getRequestMethod()
            + " "
            + exchange.getRequestHeaders().getFirst("X-Key")
            + " "
            + new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
    int status = 200;
    switch (path) {
      case "changing" -> {
        status = CHANGING_STATUS.get();
        body = "request " + REQUESTS.incrementAndGet();
      }
      case "large" -> body = "x".repeat(20_000);
      case "moved", "loop", "elsewhere" -> {
        status = 302;
        String other = "http://localhost:" + http.getAddress().getPort() + "/200";
        exchange
            .getResponseHeaders()
            .add(
                "Location", Map.of("moved", "/200", "loop", "/loop", "elsewhere", other).get(path));
      }
      default -> status = Integer.parseInt(path);
    }
    try (exchange) {
      exchange.sendResponseHeaders(status, 0);
      exchange.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
    }
  }

  @AfterAll
  static void stop() throws IOException {
    nodes.close();
    http.stop(0);
    https.stop(0);
    underExpiredRoot.stop(0);
  }

  /// Registers a check, and returns its first result.
  private static Check probe(String fields) throws Exception {
    node.register("{'name':'probed','check':{'interval':'1h',%s}}", fields);
    eventually(() -> assertThat(node.check("probed").output()).isNotEmpty());
    Check result = node.check("probed");
    node.registry().deregister("a", "probed");
    return result;
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          200       |                                              | PASSING  | 200 OK Output: GET null
          429       |                                              | WARNING  | 429 Too Many Requests
          503       |                                              | CRITICAL | 503 Service Unavailable
          200       | ,'method':'PUT','body':'b','header':{'X-Key':['k']} | PASSING | PUT k b
          moved     | ,'header':{'X-Key':['k']}                    | PASSING  | GET k
          elsewhere | ,'header':{'X-Key':['k']}                    | PASSING  | GET null
          moved     | ,'disable_redirects':true                    | CRITICAL | 302 Found
          loop      |                                              | CRITICAL | stopped after 10 redirects
          large     |                                              | PASSING  | xxxx
          """)
  void httpCheckMapsTheResponseToAStatus(String path, String more, Status status, String output)
      throws Exception {
    Check result =
        probe(
            "'http':'http://127.0.0.1:"
                + http.getAddress().getPort()
                + "/"
                + path
                + "'"
                + Objects.toString(more, ""));

    assertThat(result.output()).contains(output).hasSizeLessThanOrEqualTo(4096);
    assertThat(result.status()).isEqualTo(status);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          'tls_server_name':'web.test'   | PASSING
          'tls_server_name':'other.test' | CRITICAL
          'tls_skip_verify':false        | CRITICAL
          'tls_skip_verify':true         | PASSING
          """)
  void tlsChecksVerifyTheServerName(String tls, Status status) throws Exception {
    int port = https.getAddress().getPort();

    assertThat(probe("'http':'https://127.0.0.1:" + port + "/200'," + tls).status())
        .isEqualTo(status);
    assertThat(probe("'tcp':'127.0.0.1:" + port + "','tcp_use_tls':true," + tls).status())
        .isEqualTo(status);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          HTTP/1.1 200 OK\\nContent-Length: 2\\n\\nok                       | PASSING
          HTTP/1.1 200 OK~Content-Length: 2~Content-Length: 2~~ok           | PASSING
          HTTP/1.1 200 OK~Content-Length: 2~Transfer-Encoding: chunked~~0~~ | PASSING
          HTTP/1.0 200 OK~Transfer-Encoding: chunked~~0~~                   | PASSING
          HTTP/1.1 200 OK~Content-Length: 3~~ok                             | PASSING
          HTTP/1.1 100 Continue~~HTTP/1.1 204~~                             | PASSING
          HTTP/1.1 500 Oops~Content-Length: 3~~ok                           | CRITICAL
          HTTP/1.1 200 OK~Content-Len                                       | CRITICAL
          SSH-2.0-OpenSSH~                                                  | CRITICAL
          """)
  void httpCheckJudgesAnUntidyResponseByItsStatus(String response, Status status) throws Exception {
    byte[] bytes =
        response.replace("~", "\r\n").replace("\\n", "\n").getBytes(StandardCharsets.UTF_8);
    try (var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      var served =
          new FutureTask<byte[]>(() -> {
            try (Socket client = server.accept()) {
              client.getOutputStream().write(bytes);
              client.shutdownOutput();
              return client.getInputStream().readAllBytes();
            }
          });
      Thread.startVirtualThread(served);

      assertThat(probe("'http':'http://127.0.0.1:" + server.getLocalPort() + "'").status())
          .isEqualTo(status);
    }
  }

  @ParameterizedTest
  @CsvSource({"web, web", "shop_web.test., shop_web.test"})
  void tlsCheckSendsAnyHostNameAsTheServerName(String configured, String sent) throws Exception {
    try (var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      node.register(
          "{'name':'sni','check':{'interval':'1h','http':'https://127.0.0.1:%d','tls_server_name':'%s'}}",
          server.getLocalPort(), configured);
      try (Socket client = server.accept()) {
        var in = new DataInputStream(client.getInputStream());
        in.skipNBytes(3); // the type and version of the record
        String hello =
            new String(in.readNBytes(in.readUnsignedShort()), StandardCharsets.ISO_8859_1);
        assertThat(hello).contains((char) sent.length() + sent);
      }
      node.registry().deregister("a", "sni");
    }
  }

  @Test
  void tlsCheckFailsUnderAnExpiredRoot() throws Exception {
    int port = underExpiredRoot.getAddress().getPort();

    Check result =
        probe("'http':'https://127.0.0.1:" + port + "/200','tls_server_name':'web.test'");

    assertThat(result.status()).isEqualTo(Status.CRITICAL);
    assertThat(result.output()).contains("its CA CN=old is valid only from");
  }

  @Test
  void silentServerPassesTcpAndTimesOutHttpAndClosedPortFails() throws Exception {
    try (var silent =
        new ServerSocket(ReservedPort.reserve().number(), 50, InetAddress.getLoopbackAddress())) {
      String target = "127.0.0.1:" + silent.getLocalPort();
      assertThat(probe("'tcp':'" + target + "'").status()).isEqualTo(Status.PASSING);
      assertThat(
              probe("'http':'http://user:secret@" + target + "/?key=secret','timeout':'50ms'")
                  .output())
          .isEqualTo("HTTP GET http://" + target + "/: timed out after 50ms");
    }
    Check refused =
        probe("'tcp':'127.0.0.1:" + ReservedPort.reserve().number() + "','status':'passing'");
    assertThat(refused.status()).isEqualTo(Status.CRITICAL);
    assertThat(refused.output()).containsIgnoringCase("connection refused");
  }

  @Test
  void grpcCheckPassesOnlyForServing() throws Exception {
    Server server =
        NettyServerBuilder.forAddress(ANY_PORT).addService(healthService()).build().start();
    try {
      String target = "'grpc':'127.0.0.1:" + server.getPort();
      assertThat(probe(target + "'").status()).isEqualTo(Status.PASSING);
      Check draining = probe(target + "/draining'");
      assertThat(draining.status()).isEqualTo(Status.CRITICAL);
      assertThat(draining.output()).endsWith("NOT_SERVING");
      assertThat(probe(target + "/unknown'").output()).contains("grpc-status 5");
      assertThat(
              probe("'grpc':'127.0.0.1:" + http.getAddress().getPort() + "','timeout':'1s'")
                  .status())
          .isEqualTo(Status.CRITICAL);
    } finally {
      server.shutdownNow();
    }
  }

  private static ServerServiceDefinition healthService() {
    var bytes =
        new MethodDescriptor.Marshaller<byte[]>() {
          @Override
          public InputStream stream(byte[] value) {
            return new ByteArrayInputStream(value);
          }

          @Override
          public byte[] parse(InputStream stream) {
            try {
              return stream.readAllBytes();
            } catch (IOException failure) {
              throw new UncheckedIOException(failure);
            }
          }
        };
    return ServerServiceDefinition.builder("grpc.health.v1.Health")
        .addMethod(
            MethodDescriptor.newBuilder(bytes, bytes)
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName("grpc.health.v1.Health/Check")
                .build(),
            (call, _) -> {
              call.request(1);
              return new ServerCall.Listener<byte[]>() {
                @Override
                public void onMessage(byte[] request) {
                  String service = new String(request, 2, request[1], StandardCharsets.UTF_8);
                  if (service.equals("unknown")) {
                    call.close(io.grpc.Status.NOT_FOUND, new Metadata());
                    return;
                  }
                  call.sendHeaders(new Metadata());
                  call.sendMessage(new byte[] {8, (byte) (service.isEmpty() ? 1 : 2)});
                  call.close(io.grpc.Status.OK, new Metadata());
                }
              };
            })
        .build();
  }

  @Test
  void scriptCheckMapsTheExitCodeAndIsKilledAtItsTimeout() throws Exception {
    Path pid = directory.resolve("pid");
    Path file = directory.resolve("services/scripts.json");
    Files.writeString(
        file,
        """
        {"services": [
          {"name": "script", "id": "0", "check": {"args": ["sh", "-c", "echo fine"], "interval": "1h"}},
          {"name": "script", "id": "1", "check": {"args": ["sh", "-c", "exit 1"], "interval": "1h"}},
          {"name": "script", "id": "2", "check": {"args": ["/no/such/program"], "interval": "1h", "status": "passing"}},
          {"name": "script", "id": "3", "check": {"args": ["sh", "-c", "sleep 600 & echo $! > %s; wait"],
            "interval": "1h", "timeout": "1s", "status": "passing"}}]}
        """
            .formatted(pid));

    node.reload();

    node.expect("script", "a/0=passing", "a/1=warning", "a/2=critical", "a/3=critical");
    assertThat(node.check("0").output()).isEqualTo("fine\n");
    assertThat(node.check("3").output()).contains("timed out");
    long child = Long.parseLong(Files.readString(pid).strip());
    eventually(
        () -> assertThat(ProcessHandle.of(child).flatMap(each -> each.info().command())).isEmpty());
    Files.delete(file);
    node.reload();
  }

  @Test
  void aliasCheckFollowsItsTargetAndOwnerKeepsTheLatestOutput() throws Exception {
    node.register("{'name':'proxy','check':{'alias_service':'app','status':'passing'}}");
    node.expect("proxy", "a/proxy=critical");
    node.register("{'name':'app','check':{'ttl':'1h','status':'passing'}}");
    node.expect("proxy", "a/proxy=passing");

    for (String output : List.of("first", "second", "third")) {
      node.registry().updateTtl("service:app", Status.WARNING, output);
      assertThat(node.registry().latestOutput("service:app")).isEqualTo(output);
    }
    node.expect("proxy", "a/proxy=warning");
    node.registry().deregister("a", "app");
    node.expect("proxy", "a/proxy=critical");
    node.registry().deregister("a", "proxy");
  }

  @Test
  void ttlCheckExpiresAndItsServiceIsDeregistered() throws Exception {
    node.register("{'name':'kept','check':{'ttl':'50ms','status':'passing'}}");
    node.register(
        "{'name':'removed','check':{'ttl':'50ms','deregister_critical_service_after':'50ms'}}");

    node.expect("kept", "a/kept=critical");
    node.expect("removed");
    assertThat(node.check("kept").output()).isEqualTo("TTL expired");
  }

  @Test
  void unchangedResultsHeartbeatsAndRegistrationsWriteNothing() throws Exception {
    String definition =
        "{'name':'idle','checks':[{'http':'http://127.0.0.1:%d/changing','interval':'1s'},{'ttl':'1h'}]}";
    node.register(definition, http.getAddress().getPort());
    node.registry().updateTtl("service:idle:2", Status.PASSING, "ok");
    node.expect("idle", "a/idle=passing");
    eventually(() ->
        assertThat(node.query("SELECT status FROM discovery_instances WHERE id = 'idle'"))
            .containsExactly("passing"));
    long versions = node.versions();
    long index = node.catalog().index(Topic.Listing.ALL);
    long probes = node.registry().counters().probes();

    eventually(() -> assertThat(node.registry().counters().probes()).isGreaterThan(probes));
    node.registry().updateTtl("service:idle:2", Status.PASSING, "ok");
    node.register(definition, http.getAddress().getPort());

    assertThat(node.versions()).isEqualTo(versions);
    assertThat(node.catalog().index(Topic.Listing.ALL)).isEqualTo(index);
    CHANGING_STATUS.set(500);
    node.expect("idle", "a/idle=critical");
    node.registry().deregister("a", "idle");
  }
}
