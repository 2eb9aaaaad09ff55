package dev.verdigris.io;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.ServerSocket;
import org.junit.jupiter.api.Test;

class ReservedPortTest {
  @Test
  void unboundPortCannotBeReservedTwice() throws IOException {
    try (var port = ReservedPort.reserve()) {
      assertThat(ReservedPort.tryReserve(port.number())).isEmpty();
    }
  }

  @Test
  void portInUseForUdpCannotBeReserved() throws IOException {
    var port = ReservedPort.reserve();
    try (var _ = new DatagramSocket(port.address())) {
      port.close();
      assertThat(ReservedPort.tryReserve(port.number())).isEmpty();
    }
  }

  @Test
  void portInUseForTcpCannotBeReserved() throws IOException {
    var port = ReservedPort.reserve();
    try (var _ = new ServerSocket(port.number(), 1, port.address().getAddress())) {
      port.close();
      assertThat(ReservedPort.tryReserve(port.number())).isEmpty();
    }
  }
}
