package dev.verdigris.script;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Compares each template's output with an expected file that was derived from the rules, not
/// recorded.
class GoldenTest {
  private static final Value.Table TASKS =
      new Value.Table(
          List.of("name", "done_at"),
          List.of(
              List.of(new Value.Text("water the plants"), Value.Unit.UNIT),
              List.of(new Value.Text("\"quote\" & <escape>"), new Value.Int(1_700_000_000))));

  private static final Value.Table KINDS =
      new Value.Table(
          List.of("id", "real", "text", "blob", "nothing"),
          List.of(
              List.of(
                  new Value.Int(1),
                  new Value.Real(1, true),
                  new Value.Text("a \"b\"\n\u0001é"),
                  new Value.Blob(new byte[] {0, -1}),
                  Value.Unit.UNIT),
              List.of(
                  new Value.Int(-2),
                  new Value.Real(1e16, true),
                  new Value.Text(""),
                  new Value.Blob(new byte[0]),
                  Value.Unit.UNIT)));

  @ParameterizedTest
  @ValueSource(strings = {"checklist", "checklist-newline", "pretty", "compact", "csv", "cells"})
  void corrosionStyleTemplatesRenderExpectedBytes(String name) throws IOException {
    String text = Script.parse(read(name + ".rhai")).run(GoldenTest::call, Limits.DEFAULT, _ -> {});

    assertThat(text).isEqualTo(read(name + ".txt"));
  }

  /// Any exception other than ScriptException fails the test.
  @ParameterizedTest
  @ValueSource(strings = {"checklist", "pretty", "cells"})
  void truncatedTemplateRunsOrThrowsScriptException(String name) throws IOException {
    String template = read(name + ".rhai");
    int rejected = 0;
    for (int end = 0; end < template.length(); end++) {
      try {
        Script.parse(template.substring(0, end)).run(GoldenTest::call, Limits.DEFAULT, _ -> {});
      } catch (ScriptException _) {
        rejected++;
      }
    }

    assertThat(rejected).isPositive();
  }

  private static @Nullable Value call(Invocation call) {
    return switch (call.signature()) {
      case "sql/1" -> call.text(0).contains("tasks") ? TASKS : KINDS;
      case "hostname/0" -> new Value.Text("node-1");
      default -> null;
    };
  }

  private static String read(String file) throws IOException {
    try (InputStream in = Objects.requireNonNull(GoldenTest.class.getResourceAsStream(file))) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
