package dev.verdigris.cli.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import org.junit.jupiter.api.Test;

class PortsTest {
  @Test
  void aNodeKeepsItsPortsUnlessSomebodyElseHasThem() throws IOException {
    Ports former = Ports.free(1).getFirst();
    assertThat(Ports.free(List.of(former))).containsExactly(former);
    try (var _ = new ServerSocket(former.api(), 1, InetAddress.ofLiteral(Ports.HOST))) {
      Ports others = Ports.free(List.of(former)).getFirst();
      assertThat(others.api()).isNotEqualTo(former.api());
      assertThat(others.gossip()).isEqualTo(former.gossip());
    }
  }

  @Test
  void noPortIsGivenTwice() throws IOException {
    List<Ports> all = Ports.free(8);
    assertThat(all).extracting(Ports::api).doesNotHaveDuplicates();
    assertThat(all)
        .flatExtracting(Ports::gossip, Ports::dialler, Ports::dialled)
        .doesNotHaveDuplicates();
  }
}
