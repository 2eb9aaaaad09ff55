package dev.verdigris.cli.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.verdigris.io.ReservedPort;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
class DescriptorStoreTest {
  @Test
  void releasesOnlyTheSocketThatStaysUnused(@TempDir Path directory) throws IOException {
    var sent = new CopyOnWriteArrayList<String>();
    var store =
        new DescriptorStore(Map.of(), (text, _) -> sent.add(text), new RuntimeMarkers(directory));
    try (var used = ServerSocketChannel.open()) {
      var _ = store.bind(used, ReservedPort.reserve().address());
      InetSocketAddress address = ReservedPort.reserve().address();
      try (var unused = ServerSocketChannel.open()) {
        var _ = store.bind(unused, address);
      }
      SocketChannel.open(address).close();
      String name = "tcp-" + address.getPort() + "-127.0.0.1";
      assertThat(directory.resolve(name)).exists();
      sent.clear();

      store.limitHoldTo(Duration.ofMillis(400));

      await().atMost(Duration.ofMinutes(1)).until(() -> Files.notExists(directory.resolve(name)));
      assertThat(sent).containsExactly("FDSTOREREMOVE=1\nFDNAME=" + name);
      await()
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(() ->
              assertThatThrownBy(() -> SocketChannel.open(address).close())
                  .isInstanceOf(ConnectException.class));
    }
    store.releaseUnused();
  }
}
