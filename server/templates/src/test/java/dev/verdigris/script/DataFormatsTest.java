package dev.verdigris.script;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DataFormatsTest {
  private static final Value ROWS =
      new Value.Table(
          List.of("@name"),
          Stream.of("=1+1", " +a,b", "-5", "a=b")
              .map(text -> List.<Value>of(new Value.Text(text)))
              .toList());

  private static String run(String expression) {
    return Script.parse("<%= " + expression + " %>")
        .run(call -> call.name().equals("rows") ? ROWS : null, Limits.DEFAULT, _ -> {});
  }

  @Test
  void csvEscapesFormulasOnlyOnRequest() {
    assertThat(run("rows().to_csv()")).isEqualTo("@name\n=1+1\n\" +a,b\"\n-5\na=b\n");
    assertThat(run("rows().to_csv(#{escape_formulas: true})"))
        .isEqualTo("'@name\n'=1+1\n\"' +a,b\"\n-5\na=b\n");
    assertThatThrownBy(() -> run("rows().to_csv(#{escape_formula: true})"))
        .hasMessageContaining("to_csv expects #{escape_formulas: true}");
  }

  @Test
  void parseJsonAcceptsAnyJsonValue() {
    assertThat(run("parse_json(`[1,2.5,true,null,{\"a\":\"\\/\\u00e9\"}]`)"))
        .isEqualTo("[1, 2.5, true, (), #{\"a\": \"/é\"}]");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "{\"a\":", "[1", "{} {}", "{\"a\":1+2}"})
  void parseJsonRejectsInvalidText(String json) {
    assertThatThrownBy(() -> run("parse_json(`" + json + "`)"))
        .isInstanceOf(ScriptException.class)
        .hasMessageContaining("parse_json: ");
  }
}
