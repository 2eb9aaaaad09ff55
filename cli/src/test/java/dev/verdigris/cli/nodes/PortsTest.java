package dev.verdigris.cli.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import org.junit.jupiter.api.Test;

class PortsTest {
  @Test
  void reusesPreviousPortsUnlessInUse() throws IOException {
    Ports previous = Ports.free(1).getFirst();
    assertThat(Ports.free(List.of(previous))).containsExactly(previous);
    try (var _ = new ServerSocket(previous.api(), 1, InetAddress.ofLiteral(Ports.HOST))) {
      Ports others = Ports.free(List.of(previous)).getFirst();
      assertThat(others.api()).isNotEqualTo(previous.api());
      assertThat(others.gossip()).isEqualTo(previous.gossip());
    }
  }

  @Test
  void assignsDistinctPorts() throws IOException {
    List<Ports> all = Ports.free(8);
    assertThat(all).extracting(Ports::api).doesNotHaveDuplicates();
    assertThat(all)
        .flatExtracting(Ports::gossip, Ports::source, Ports::advertised)
        .doesNotHaveDuplicates();
  }
}
