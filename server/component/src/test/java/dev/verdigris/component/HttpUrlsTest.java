package dev.verdigris.component;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HttpUrlsTest {
  @ParameterizedTest
  @CsvSource({
    "http://otel_collector:4318/v1/a_b?c, 127.0.0.9, 4318, http://127.0.0.9:4318/v1/a_b?c",
    "https://my_store,                    ::1,       -1,   https://[0:0:0:0:0:0:0:1]",
    "http://collector:4318,               127.0.0.9, 4318, http://collector:4318",
  })
  void replacesOnlyHostNamesWithUnderscores(URI url, String address, int port, URI expected)
      throws UnknownHostException {
    assertThat(HttpUrls.isValid(url)).isTrue();
    assertThat(HttpUrls.port(url)).isEqualTo(port);
    assertThat(HttpUrls.connectable(url, _ -> InetAddress.ofLiteral(address))).isEqualTo(expected);
  }

  @ParameterizedTest
  @ValueSource(strings = {"ftp://a_b", "http:a_b", "http:///path", "http://a_b:port", "a_b"})
  void rejectsUrlsWithoutHttpHost(URI url) {
    assertThat(HttpUrls.isValid(url)).isFalse();
  }
}
