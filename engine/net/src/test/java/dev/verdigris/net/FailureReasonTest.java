package dev.verdigris.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.channels.UnsupportedAddressTypeException;
import org.junit.jupiter.api.Test;

class FailureReasonTest {
  @Test
  void exceptionWithoutMessageIsDescribedByItsTypeOrCause() {
    assertThat(FailureReason.of(new IOException("disk full"))).isEqualTo("disk full");
    assertThat(FailureReason.of(new UnsupportedAddressTypeException())).contains("IPv6");
    assertThat(FailureReason.of(new IOException(null, new IOException("why")))).isEqualTo("why");
    assertThat(FailureReason.of(new IllegalStateException())).isEqualTo("IllegalStateException");
  }
}
