package dev.verdigris.cli.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HostOptionsTest {
  private static Set<InetAddress> addresses(String literals) {
    return Stream.of(literals.split(" ")).map(InetAddress::ofLiteral).collect(Collectors.toSet());
  }

  @ParameterizedTest
  @CsvSource({
    "127.0.0.1 ::1 fe80::1 192.0.2.1, 192.0.2.1",
    "2001:db8::1 192.0.2.1, 192.0.2.1",
    "127.0.0.1 2001:db8::1, 2001:db8::1"
  })
  void hostAdvertisesItsOnlyRoutableAddressAndPrefersIpv4(String all, String advertised) {
    assertThat(InetAddress.ofLiteral(HostOptions.onlyAddress(addresses(all))))
        .isEqualTo(InetAddress.ofLiteral(advertised));
  }

  @ParameterizedTest
  @CsvSource({
    "127.0.0.1 ::1, only loopback or temporary addresses",
    "192.0.2.1 192.0.2.2, 192.0.2.2"
  })
  void hostWithoutAnObviousAddressAsksForOne(String all, String found) {
    assertThatThrownBy(() -> HostOptions.onlyAddress(addresses(all)))
        .hasMessageContainingAll("--advertise", found);
  }
}
