package dev.verdigris.net;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class OpenTimeoutTest {
  @Test
  void dialThatFailsAsTheCallerTimesOutIsAnIoException() {
    var unreachable = new IOException("unreachable");
    var request =
        new CompletableFuture<BiStream>() {
          @Override
          public BiStream get(long timeout, TimeUnit unit) throws TimeoutException {
            completeExceptionally(unreachable);
            throw new TimeoutException();
          }
        };
    var peer = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
    assertThatThrownBy(() -> QuicTransport.awaitOpened(request, peer, Duration.ofSeconds(5)))
        .isInstanceOf(IOException.class)
        .hasCause(unreachable);
  }
}
