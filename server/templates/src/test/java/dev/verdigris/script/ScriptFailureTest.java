package dev.verdigris.script;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ScriptFailureTest {
  private static final Limits SMALL = new Limits(10_000, 1_000, 1_000, 100);

  @ParameterizedTest(name = "{1}")
  @CsvSource(
      delimiterString = " ==> ",
      quoteCharacter = '\0',
      textBlock =
          """
          ab\\n  <% let ==> 2:3: the tag is not closed
          <% if true { %>x ==> 1:12: '{' is not closed
          <%= 1; %> ==> 1:6: expected '%>' but found ';'
          <%= %> ==> 1:5: expected a value but found '%>'
          <% let a = 1 let b = 2 %> ==> 1:14: expected ';' but found 'let'
          é\\n<%= 1 + foo %> ==> 2:9: undefined variable foo
          <%= foo(1, "a") %> ==> 1:5: undefined function foo(i64, string)
          <%= "a %> ==> 1:5: the string is not closed
          <%= "\\\\q" %> ==> 1:6: unknown escape sequence '\\q'
          <%= [1][1] %> ==> 1:8: index 1 is out of bounds for length 1
          <%= 1 / 0 %> ==> 1:7: integer arithmetic failed: / by zero
          <%= 9223372036854775807 + 1 %> ==> 1:25: integer arithmetic failed: long overflow
          <%= 1 - "a" %> ==> 1:7: '-' cannot be applied to i64 and string
          <%= 99999999999999999999 %> ==> 1:5: 99999999999999999999 is not a valid 64-bit integer
          <% const A = [1]; A.push(2) %> ==> 1:21: a constant cannot be changed
          <% const A = 1; A = 2 %> ==> 1:19: a constant cannot be changed
          <% if "a" { } %> ==> 1:7: a condition must be a boolean, not string
          <% break %> ==> 1:4: 'break' or 'continue' outside a loop
          <% import "x" as x; %> ==> 1:4: 'import' is not supported: a template cannot access other files
          <% let a = [1]; a.filter(|x| { a.clear(); true }) %> ==> 1:19: filter: the callback removed items
          <% let a = [1]; a.find(|x| { a.clear(); true }) %> ==> 1:19: find: the callback removed items
          <% let a = [1]; a.retain(|x| { a.clear(); true }) %> ==> 1:19: retain: the callback removed items
          <% let a = range(0, 99, 1); a.sort(|x, y| (x + y) % 7 - 1) %> ==> 1:31: sort: the results of the comparisons contradict
          <% throw "why" %> ==> 1:4: why
          <% fn f() { f() } f() %> ==> 1:13: more than 64 nested calls
          <% loop { } %> ==> the template did not finish within 10000 steps
          <% let s = "ab"; loop { s += s } %> ==> a string has more than 1000 characters
          <% let a = []; loop { a.push(1) } %> ==> an array has more than 100 items
          <% try { loop { } } catch { } %> ==> the template did not finish within 10000 steps
          <% loop { %>text<% } %> ==> more than 1000 characters were written
          """)
  void errorsReportPositionAndCause(String template, String message) {
    assertThatThrownBy(() ->
            Script.parse(template.replace("\\n", "\n").replace("\\\\", "\\"))
                .run(_ -> null, SMALL, _ -> {}))
        .isInstanceOf(ScriptException.class)
        .hasMessageContaining(message);
  }

  @ParameterizedTest
  @ValueSource(strings = {"(", "2 ** ", "`${"})
  void parserRejectsExcessiveNesting(String opening) {
    assertThatThrownBy(() -> Script.parse("<%= " + opening.repeat(50_000) + " %>"))
        .isInstanceOf(ScriptException.class)
        .hasMessageContaining("more than 100 nested expressions");
  }

  @Test
  void columnOnVeryLongLineIsCountedInLinearTime() {
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    long startNanos = threads.getCurrentThreadCpuTime();
    assertThatThrownBy(() -> Script.parse("😀<% " + ";".repeat(500_000) + "? %>"))
        .hasMessage("1:500005: unexpected character '?'");
    assertThat(Duration.ofNanos(threads.getCurrentThreadCpuTime() - startNanos))
        .isLessThan(Duration.ofSeconds(20));
  }

  @Test
  void deeplyNestedValueFailsScriptWithoutCrashingProcess() {
    assertThatThrownBy(() ->
            Script.parse("<% let a = []; loop { a = [a] } %>")
                .run(_ -> null, Limits.DEFAULT, _ -> {}))
        .isInstanceOf(ScriptException.class);
  }
}
