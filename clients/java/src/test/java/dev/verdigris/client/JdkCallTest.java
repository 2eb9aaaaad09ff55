package dev.verdigris.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class JdkCallTest {
  private static final int UNUSED_PORT = 2; // never assigned as an ephemeral port

  private final ProxySelector originalSelector = ProxySelector.getDefault();

  @AfterEach
  void restoreProxySelector() {
    ProxySelector.setDefault(originalSelector);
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
