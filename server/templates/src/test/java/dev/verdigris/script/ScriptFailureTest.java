package dev.verdigris.script;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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
          <%= 1; %> ==> 1:6: here stands ';' instead of '%>'
          <%= %> ==> 1:5: here stands '%>' instead of a value
          <% let a = 1 let b = 2 %> ==> 1:14: here stands 'let' instead of ';'
          é\\n<%= 1 + foo %> ==> 2:9: there is no foo
          <%= foo(1, "a") %> ==> 1:5: there is no function foo(i64, string)
          <%= "a %> ==> 1:5: the string is not closed
          <%= "\\\\q" %> ==> 1:6: there is no escape '\\q'
          <%= [1][1] %> ==> 1:8: there is no item 1 among 1
          <%= 1 / 0 %> ==> 1:7: no whole number: / by zero
          <%= 9223372036854775807 + 1 %> ==> 1:25: no whole number: long overflow
          <%= 1 - "a" %> ==> 1:7: '-' does not go with i64 and string
          <%= 99999999999999999999 %> ==> 1:5: 99999999999999999999 is no whole number of 64 bits
          <% const A = [1]; A.push(2) %> ==> 1:21: a constant cannot be changed
          <% const A = 1; A = 2 %> ==> 1:19: a constant cannot be changed
          <% if "a" { } %> ==> 1:7: a condition is true or false, not string
          <% break %> ==> 1:4: no loop is around it
          <% import "x" as x; %> ==> 1:4: 'import' is not there: a template sees no other file
          <% throw "why" %> ==> 1:4: why
          <% fn f() { f() } f() %> ==> 1:13: more than 64 calls in one another
          <% loop { } %> ==> the template does not end within 10000 steps
          <% let s = "ab"; loop { s += s } %> ==> a text has more than 1000 characters
          <% let a = []; loop { a.push(1) } %> ==> an array has more than 100 items
          <% try { loop { } } catch { } %> ==> the template does not end within 10000 steps
          <% loop { %>text<% } %> ==> more than 1000 characters were written
          """)
  void errorsTellWhereAndWhy(String template, String message) {
    assertThatThrownBy(
            () ->
                Script.parse(template.replace("\\n", "\n").replace("\\\\", "\\"))
                    .run(_ -> null, SMALL, _ -> {}))
        .isInstanceOf(ScriptException.class)
        .hasMessageContaining(message);
  }

  @Test
  void whatIsNestedTooDeeplyIsRefusedRatherThanRead() {
    assertThatThrownBy(() -> Script.parse("<%= " + "(".repeat(10_000) + " %>"))
        .isInstanceOf(ScriptException.class)
        .hasMessageContaining("more than 100 expressions in one another");
  }

  @Test
  void aValueInItselfManyTimesEndsTheScriptAndNotTheProcess() {
    assertThatThrownBy(
            () ->
                Script.parse("<% let a = []; loop { a = [a] } %>")
                    .run(_ -> null, Limits.DEFAULT, _ -> {}))
        .isInstanceOf(ScriptException.class);
  }
}
