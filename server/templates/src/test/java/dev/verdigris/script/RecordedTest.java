package dev.verdigris.script;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Compares the output with that of Rhai 1.22.2 and rhai-tpl 0.1.2, which Corrosion uses.
/// `server/templates/recorder` records the expected output.
class RecordedTest {
  private static List<String> lines() throws IOException {
    try (var in =
        new BufferedReader(
            new InputStreamReader(
                Objects.requireNonNull(RecordedTest.class.getResourceAsStream("recorded.tsv")),
                StandardCharsets.UTF_8))) {
      return in.lines().toList();
    }
  }

  @ParameterizedTest
  @MethodSource("lines")
  void outputMatchesCorrosion(String line) {
    String[] parts = line.replace("\\n", "\n").replace("\\r", "\r").split("\t", 2);
    var text = new StringBuilder();

    text.append(Script.parse(parts[0]).run(_ -> null, Limits.DEFAULT, text::append));

    assertThat(text).hasToString(parts[1]);
  }
}
