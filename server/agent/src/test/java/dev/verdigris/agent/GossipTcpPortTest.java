package dev.verdigris.agent;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.config.Config;
import dev.verdigris.io.ReservedPort;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/// The TCP fallback must not break a configuration that uses the gossip port's number otherwise.
@Isolated("a process that another test starts keeps closed sockets bound for a moment")
class GossipTcpPortTest {
  private static final InetAddress HOST = InetAddress.getLoopbackAddress();

  @TempDir private Path directory;

  private final int port = ReservedPort.reserve().number();

  @Test
  void listenerThatIsConfiguredAtTheStartKeepsThePort() throws Exception {
    try (Agent agent = start(metricsOnGossipPort())) {
      assertThat(agent.metricsAddress()).isEqualTo(new InetSocketAddress(HOST, port));
    }
  }

  @Test
  void listenerThatAReloadAddsTakesThePort() throws Exception {
    try (Agent agent = start("")) {
      assertThat(isFreeForTcp()).isFalse();

      write(metricsOnGossipPort());
      agent.reload();

      assertThat(agent.metricsAddress()).isEqualTo(new InetSocketAddress(HOST, port));
    }
  }

  @Test
  void settingLeavesThePortToAnotherProgram() throws Exception {
    try (var _ = start("gossip.listen_tcp = false")) {
      assertThat(isFreeForTcp()).isTrue();
    }
  }

  private String metricsOnGossipPort() {
    return "telemetry.prometheus.bind_addr = '127.0.0.1:" + port + "'";
  }

  private Agent start(String extraLine) throws Exception {
    return Agent.start(Config.load(write(extraLine), Map.of()));
  }

  private Path write(String extraLine) throws IOException {
    return Files.writeString(
        directory.resolve("node.toml"),
        """
        db.path = '%1$s/state.db'
        api.bind_addr = '127.0.0.1:0'
        gossip.bind_addr = '127.0.0.1:%2$d'
        gossip.plaintext = true
        admin.uds_path = '%1$s/admin.sock'
        %3$s
        """
            .formatted(directory, port, extraLine));
  }

  private boolean isFreeForTcp() throws IOException {
    try (var _ = new ServerSocket(port, 1, HOST)) {
      return true;
    } catch (BindException _) {
      return false;
    }
  }
}
