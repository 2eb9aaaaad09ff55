package dev.verdigris.component.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.net.NetworkInterface;
import java.util.List;
import org.junit.jupiter.api.Test;

class HostNameTest {
  private static final InetAddress OLD = InetAddress.ofLiteral("192.0.2.1");
  private static final InetAddress NEW = InetAddress.ofLiteral("2001:db8::1");

  @Test
  void hostsAndInterfacesStandForTheirAddress() throws Exception {
    InetAddress loopback = InetAddress.ofLiteral("127.0.0.1");
    assertThat(HostName.address("127.0.0.1")).isEqualTo(loopback);
    assertThat(HostName.address("localhost")).isEqualTo(loopback);
    assertThat(HostName.address(NetworkInterface.getByInetAddress(loopback).getName()))
        .isEqualTo(loopback);
  }

  @Test
  void theOldFamilyIsMeantWhereThereAreBoth() throws Exception {
    assertThat(HostName.theOne(List.of(NEW, OLD))).isEqualTo(OLD);
    assertThat(HostName.theOne(List.of(NEW))).isEqualTo(NEW);
  }

  @Test
  void severalAddressesAreListedAndNoneIsSaid() {
    assertThatThrownBy(() -> HostName.theOne(List.of(OLD, InetAddress.ofLiteral("192.0.2.2"))))
        .hasMessage("has several addresses; specify one of 192.0.2.1, 192.0.2.2");
    assertThatThrownBy(() -> HostName.theOne(List.of()))
        .hasMessageStartingWith("is neither an interface with an address nor a resolvable host");
  }
}
