package dev.verdigris.logs;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import dev.verdigris.text.Secrets;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SafeEncodersTest {
  private static final String HOSTILE =
      "80\n2030-01-01T00:00:00.000Z ERROR Agent: forged\r\u001b[31m\u0085\u2028 http://u:hunter2@h";

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void neitherMessageNorExceptionForgesLineOrRevealsPassword(boolean isJson) {
    var context = new LoggerContext();
    var failure = new IllegalStateException(HOSTILE, new RuntimeException(HOSTILE));
    var event =
        new LoggingEvent(
            "", context.getLogger("Test"), Level.WARN, "{}", failure, new Object[] {HOSTILE});
    var encoder = isJson ? SafeEncoders.json(context) : SafeEncoders.text(false, context);
    String output = new String(encoder.encode(event), StandardCharsets.UTF_8);

    List<String> events = output.lines().filter(line -> !line.startsWith("  ")).toList();
    assertThat(events).hasSize(1);
    assertThat(events.getFirst()).contains("80\\n2030");
    assertThat(output)
        .contains("RuntimeException")
        .doesNotContain("\r", "\u001b", "\u0085", "\u2028", "hunter2");
  }

  @ParameterizedTest
  @CsvSource({
    "http://user:secret@host:80/a, http://REDACTED@host:80/a",
    "https://token@host, https://REDACTED@host",
    "http://user:p@ss@host/, http://REDACTED@host/",
    "s3://key:a/b@bucket, s3://REDACTED@bucket",
    "http://h/?a=1&api_key=secret&b=2, http://h/?a=1&api_key=REDACTED&b=2",
    "/v1/kv/a?token=secret, /v1/kv/a?token=REDACTED",
    "http://host:80/a@b, http://host:80/a@b",
    "http://host and me@example, http://host and me@example"
  })
  void redactsOnlySecretsOfUrls(String text, String expected) {
    assertThat(Secrets.redactUrls(text)).isEqualTo(expected);
  }
}
