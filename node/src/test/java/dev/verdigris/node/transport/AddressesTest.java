package dev.verdigris.node.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.node.lifecycle.NodeException;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class AddressesTest {
  private static String advertised(String wildcard, String... host) throws NodeException {
    var hostAddresses =
        Arrays.stream(host)
            .map(InetAddress::ofLiteral)
            .collect(Collectors.toCollection(LinkedHashSet::new));
    return Addresses.selectAdvertised(InetAddress.ofLiteral(wildcard), hostAddresses)
        .getHostAddress();
  }

  @Test
  void wildcardAdvertisesTheOnlyRoutableAddress() throws Exception {
    var host = new String[] {"127.0.0.1", "::1", "169.254.1.1", "10.0.0.7", "fd00::7"};
    assertThat(advertised("0.0.0.0", host)).isEqualTo("10.0.0.7");
    assertThat(advertised("::", host)).isEqualTo("fd00:0:0:0:0:0:0:7");
    assertThat(advertised("::", "127.0.0.1", "10.0.0.7")).isEqualTo("10.0.0.7");
  }

  @Test
  void failsWhenHostHasOnlyLoopbackAddresses() {
    assertThatThrownBy(() -> advertised("0.0.0.0", "127.0.0.1", "::1"))
        .isInstanceOf(NodeException.class)
        .hasMessageContaining("once the network is up");
  }

  @Test
  void failsWhenHostHasSeveralRoutableAddresses() {
    assertThatThrownBy(() -> advertised("0.0.0.0", "127.0.0.1", "10.0.0.7", "172.17.0.1"))
        .isInstanceOf(NodeException.class)
        .hasMessageContaining("gossip.external_addr")
        .hasMessageContaining("10.0.0.7, 172.17.0.1");
  }
}
