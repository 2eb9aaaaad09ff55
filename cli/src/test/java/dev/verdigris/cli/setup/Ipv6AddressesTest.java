package dev.verdigris.cli.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class Ipv6AddressesTest {
  private static final String TABLE =
      """
      fd000001000000000000000000000002 02 40 00 80     eth0
      fd00000200000000000000000000aaaa 02 40 00 01     eth0
      fd000002000000000000000000000002 02 40 00 100    eth0
      fd000002000000000000000000000bad 02 40 00 20     eth0
      fe800000000000000000000000000001 03 40 20 80    wlan0
      fd00000300000000000000000000aaaa 03 40 00 01    wlan0
      """;

  @ParameterizedTest
  @CsvSource({
    "fd00:2::aaaa, fd00:2::2",
    "fd00:2::bad, fd00:2::2",
    "fd00:1::2, fd00:1::2",
    "10.0.0.1, 10.0.0.1"
  })
  void expiringSourceIsReplacedByTheStableAddressOfItsPrefix(String source, String expected)
      throws IOException {
    assertThat(table().stableFor(InetAddress.ofLiteral(source)))
        .isEqualTo(InetAddress.ofLiteral(expected));
  }

  @Test
  void interfaceWithoutAStableAddressRequiresAdvertise() {
    assertThatThrownBy(() -> table().stableFor(InetAddress.ofLiteral("fd00:3::aaaa")))
        .hasMessageContainingAll("temporary", "--advertise");
  }

  private static Ipv6Addresses table() throws IOException {
    return Ipv6Addresses.parse(TABLE.lines().toList());
  }
}
