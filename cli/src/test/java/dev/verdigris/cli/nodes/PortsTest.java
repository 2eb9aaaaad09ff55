package dev.verdigris.cli.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class PortsTest {
  @Test
  void replacesPreviousPortsThatAnotherClusterHasReserved() throws IOException {
    Ports previous = Ports.reserve(1).getFirst();
    Ports others = Ports.reserve(List.of(previous)).getFirst();
    assertThat(others.api()).isNotEqualTo(previous.api());
    assertThat(others.gossip()).isNotEqualTo(previous.gossip());
  }

  @Test
  void assignsDistinctPorts() throws IOException {
    List<Ports> all = Ports.reserve(8);
    assertThat(all).extracting(Ports::api).doesNotHaveDuplicates();
    assertThat(all)
        .flatExtracting(Ports::gossip, Ports::source, Ports::advertised)
        .doesNotHaveDuplicates();
  }
}
