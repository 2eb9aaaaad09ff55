package dev.verdigris.script;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LayoutTest {
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiterString = " ==> ",
      ignoreLeadingAndTrailingWhitespace = false,
      quoteCharacter = '\0',
      textBlock =
          """
          a<% %>\\nb ==> ab
          a<% %>\\n\\nb ==> a\\nb
          a<% %>\\n ==> a\\n
          a<% %>\\n<% %>b ==> a\\nb
          a<% %>\\n<%= 1 %>b ==> a\\n1b
          <%= 1 %>\\nb ==> 1\\nb
          \\n<%= 1 %> ==> \\n1
          a<% %>\\r\\nb\\r\\n ==> ab\\r\\n
          <% for i in 0..2 { %>\\n- <%= i %>\\n<% } %> ==> - 0\\n- 1\\n
          <% if true { %>yes<% } else { %>no<% } %> ==> yes
          <b a="1 > 0"> `x` ${y} \\t 5% %> ==> <b a="1 > 0"> `x` ${y} \\t 5% %>
          <%= 7 % 4 %> ==> 3
          <%= "%>" %> ==> %>
          a<% // a comment %>b ==> ab
          a<% /* %> hidden <%= 1 %> <% */ %>b ==> ab
          <% let x = 1 %><%= x %> ==> 1
          <% fn item(x) { %>[<%= x %>]<% } %><% item(1); item(2) %> ==> [1][2]
          """)
  void textIsPreservedExceptNewlineAfterCodeTag(String template, String text) {
    assertThat(Script.parse(escaped(template)).run(_ -> null, Limits.DEFAULT, _ -> {}))
        .isEqualTo(escaped(text));
  }

  private static String escaped(String text) {
    return text.replace("\\n", "\n").replace("\\r", "\r");
  }
}
