package dev.verdigris.templates;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.script.Value;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SocketAddressesTest {
  @ParameterizedTest
  @CsvSource({
    "10.0.0.1, 80, 10.0.0.1:80",
    "FD00::1, 65535, [fd00:0:0:0:0:0:0:1]:65535",
    "::ffff:10.0.0.1, 1, 10.0.0.1:1",
    "10.0.0.1, 0,",
    "10.0.0.1, 65536,",
    "10.1, 80,",
    "010.0.0.1, 80,",
    "10.0.0.256, 80,",
    "0.0.0.0, 80,",
    "::, 80,",
    "255.255.255.255, 80,",
    "224.0.0.1, 80,",
    "fe80::1%1, 80,",
    "1::2::3, 80,",
    "localhost, 80,"
  })
  void formatsOnlyAddressesThatAClientCanConnectTo(String address, long port, String expected) {
    assertThat(SocketAddresses.format(new Value.Text(address), new Value.Int(port)))
        .isEqualTo(expected == null ? Value.Unit.UNIT : new Value.Text(expected));
  }

  @Test
  void portMustBeAnInteger() {
    assertThat(SocketAddresses.format(new Value.Text("10.0.0.1"), new Value.Real(9001.5, true)))
        .isEqualTo(Value.Unit.UNIT);
  }
}
