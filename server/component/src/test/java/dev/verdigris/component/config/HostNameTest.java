package dev.verdigris.component.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.net.NetworkInterface;
import java.util.List;
import org.junit.jupiter.api.Test;

class HostNameTest {
  private static final InetAddress IPV4 = InetAddress.ofLiteral("192.0.2.1");
  private static final InetAddress IPV6 = InetAddress.ofLiteral("2001:db8::1");

  @Test
  void resolvesHostAndInterfaceNames() throws Exception {
    InetAddress loopback = InetAddress.ofLiteral("127.0.0.1");
    assertThat(HostName.resolve("127.0.0.1")).isEqualTo(loopback);
    assertThat(HostName.resolve("localhost")).isEqualTo(loopback);
    assertThat(HostName.resolve(NetworkInterface.getByInetAddress(loopback).getName()))
        .isEqualTo(loopback);
  }

  @Test
  void prefersIpv4OverIpv6() throws Exception {
    assertThat(HostName.selectSingle(List.of(IPV6, IPV4))).isEqualTo(IPV4);
    assertThat(HostName.selectSingle(List.of(IPV6))).isEqualTo(IPV6);
  }

  @Test
  void rejectsNameWithSeveralAddressesOrNone() {
    assertThatThrownBy(
            () -> HostName.selectSingle(List.of(IPV4, InetAddress.ofLiteral("192.0.2.2"))))
        .hasMessage("has several addresses; specify one of 192.0.2.1, 192.0.2.2");
    assertThatThrownBy(() -> HostName.selectSingle(List.of()))
        .hasMessageStartingWith("is neither an interface with an address nor a resolvable host");
  }
}
