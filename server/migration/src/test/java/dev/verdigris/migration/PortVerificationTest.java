package dev.verdigris.migration;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.migration.PortVerification.Endpoint;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PortVerificationTest {
  @Test
  void summaryShowsEveryProtocolAndShortIpv6Addresses() {
    var endpoints = new ArrayList<Endpoint>();
    for (int port = 1; port <= 6; port++) {
      endpoints.add(endpoint("HTTP", "::1", port));
    }
    endpoints.add(endpoint("DNS over UDP", "127.0.0.1", 8600));

    assertThat(PortVerification.summary(endpoints))
        .isEqualTo(
            "HTTP at [::1]:1, [::1]:2, [::1]:3, [::1]:4, [::1]:5 and 1 more;"
                + " DNS over UDP at 127.0.0.1:8600");
  }

  private static Endpoint endpoint(String protocol, String ip, int port) {
    return new Endpoint(
        protocol, new InetSocketAddress(InetAddress.ofLiteral(ip), port), List.of());
  }
}
