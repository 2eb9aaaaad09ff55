package dev.verdigris.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.io.IOException;
import java.net.CookieHandler;
import java.net.CookieManager;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
@Isolated("changes the defaults of the JVM")
class JdkCallTest {
  private static final int UNUSED_PORT = 2; // never assigned as an ephemeral port

  private final ProxySelector originalSelector = ProxySelector.getDefault();
  private final @Nullable CookieHandler originalCookies = CookieHandler.getDefault();

  @AfterEach
  void restoreDefaults() {
    CookieHandler.setDefault(originalCookies);
    ProxySelector.setDefault(originalSelector);
  }

  @ParameterizedTest
  @ValueSource(ints = {301, 302, 303, 307})
  void reportsRedirectWithoutFollowingIt(int status) throws IOException {
    try (RawHttpServer other = RawHttpServer.alwaysSucceeding();
        var node =
            new RawHttpServer(client -> {
              while (client.readRequest()) {
                client.send(
                    "HTTP/1.1 %d Moved\r\nlocation: %s/\r\ncontent-length: 0\r\n\r\n"
                        .formatted(status, other.uri()));
              }
            })) {
      CookieHandler.setDefault(new CookieManager());
      assertThat(JdkCall.isRequired(node.uri())).isTrue();
      var client = new VerdigrisClient(node.uri(), "a token");

      for (ThrowingCallable request :
          List.<ThrowingCallable>of(
              () -> client.query(Statement.of("SELECT 1"), null, _ -> {}),
              () -> client.transact(List.of(Statement.of("x")), null))) {
        assertThatExceptionOfType(ClientException.class)
            .isThrownBy(request)
            .extracting(ClientException::status)
            .isEqualTo(status);
      }
      assertThat(other.connections()).isZero();
    }
  }

  @Test
  void sendsRequestsThroughConfiguredProxy() throws IOException {
    try (RawHttpServer proxy = RawHttpServer.alwaysSucceeding()) {
      ProxySelector.setDefault(
          new ProxySelector() {
            @Override
            public List<Proxy> select(URI uri) {
              return List.of(
                  uri.getPort() != UNUSED_PORT
                      ? Proxy.NO_PROXY
                      : new Proxy(
                          Proxy.Type.HTTP,
                          new InetSocketAddress(proxy.uri().getHost(), proxy.port())));
            }

            @Override
            public void connectFailed(URI uri, SocketAddress proxy, IOException failure) {}
          });
      var client = new VerdigrisClient(URI.create("http://127.0.0.1:" + UNUSED_PORT), null);
      for (int i = 0; i < 2; i++) {
        assertThat(client.transact(List.of(Statement.of("x")), null).version()).isEqualTo(1);
      }
      assertThat(proxy.requests).containsExactly("[\"x\"]", "[\"x\"]");
    }
  }
}
