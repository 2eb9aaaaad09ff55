package dev.verdigris.component.sockets;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.node.status.NodeProblem;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class AddressSetTest {
  private static final InetSocketAddress FIRST = local(1);
  private static final InetSocketAddress SECOND = local(2);
  private static final InetSocketAddress THIRD = local(3);
  private static final InetSocketAddress IN_USE = local(4);
  private static final InetSocketAddress MISSING =
      new InetSocketAddress(InetAddress.ofLiteral("203.0.113.77"), 5);

  private final SocketBinder binder = SocketBinder.withoutStore();
  private final List<String> events = new ArrayList<>();

  @Test
  void missingAddressIsAProblemUntilItIsRemoved() throws IOException {
    try (AddressSet set = binder.listen("DNS", List.of(MISSING, FIRST), this::open)) {
      assertThat(set.bound()).containsExactly(FIRST);
      assertThat(binder.problems())
          .map(NodeProblem::message)
          .singleElement()
          .asString()
          .contains("203.0.113.77", "DNS");

      set.update(List.of(FIRST));

      assertThat(binder.problems()).isEmpty();
    }
  }

  @Test
  void updateClosesRemovedAddressesFirstAndLeavesTheOthersOpen() throws IOException {
    try (AddressSet set = binder.listen("DNS", List.of(FIRST, SECOND), this::open)) {
      set.update(List.of(THIRD, SECOND));

      assertThat(events).containsExactly("open 1", "open 2", "close 1", "open 3");
      assertThat(set.bound()).containsExactly(THIRD, SECOND);
    }
  }

  @Test
  void failedUpdateRestoresThePreviousAddresses() throws IOException {
    try (AddressSet set = binder.listen("DNS", List.of(FIRST), this::open)) {
      assertThatThrownBy(() -> set.update(List.of(SECOND, IN_USE))).hasMessage("in use");

      assertThat(events).containsExactly("open 1", "close 1", "open 2", "close 2", "open 1");
      assertThat(set.bound()).containsExactly(FIRST);
    }
  }

  private AddressSet.Open open(InetSocketAddress address) throws IOException {
    if (address.equals(IN_USE)) {
      throw new IOException("in use");
    }
    events.add("open " + address.getPort());
    return new AddressSet.Open(address, () -> events.add("close " + address.getPort()));
  }

  private static InetSocketAddress local(int port) {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
  }
}
