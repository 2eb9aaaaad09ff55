package dev.verdigris.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PacketSizeTest {
  @ParameterizedTest
  @CsvSource({"-1, 1200", "576, 1200", "1420, 1372", "1500, 1452", "9001, 8952", "65536, 8952"})
  void discoveryStartsAtWhatTheLinkCarries(int linkMtu, int payloadBytes) {
    assertThat(TransportConfig.payloadBytesOf(linkMtu)).isEqualTo(payloadBytes);
  }

  @ParameterizedTest
  @ValueSource(strings = {"127.0.0.1", "127.0.0.9"})
  void loopbackCarriesJumboFrames(String address) {
    assertThat(sentBytesMaxAt(InetAddress.ofLiteral(address))).isEqualTo(8_952);
  }

  @Test
  void eachAddressOfThisHostIsLimitedToItsLink() throws SocketException {
    for (NetworkInterface link : NetworkInterface.networkInterfaces().toList()) {
      int expected = TransportConfig.payloadBytesOf(link.getMTU());
      for (InetAddress address : link.inetAddresses().toList()) {
        assertThat(sentBytesMaxAt(address)).as(link.getName()).isEqualTo(expected);
      }
    }
  }

  private static int sentBytesMaxAt(InetAddress address) {
    return TransportConfig.at(new InetSocketAddress(address, 0)).sentBytesMax();
  }
}
