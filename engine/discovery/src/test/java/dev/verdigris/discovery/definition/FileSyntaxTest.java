package dev.verdigris.discovery.definition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FileSyntaxTest {
  private static final String HCL =
      """
      # A comment.
      datacenter = "dc1" // Another one.
      acl { tokens { agent = "secret" } }
      service {
        name = "web", port = 0x50
        tags = ["a\\\\b\\"\\u00e9", "${x("y")}", /* none */ ]
        meta { team = "shop" }
        meta = { "rack" = "r1" }
        tagged_addresses "wan" { address = "h" }
        check {
          http = "http://h/#a"
          interval = "5s"
          tls_skip_verify = true
          header { X-Key = ["1"] }
          notes = <<-END
            first
              second END
            END
        }
        check { ttl = "1m" }
      }
      service { name = "db" }
      services = [{ name = "cache", checks = [{ ttl = "1m" }] }]
      """;

  private static final String JSON =
      """
      {"services": [
        {"name": "web", "port": 80, "tags": ["a\\\\b\\"é", "${x(\\"y\\")}"],
         "meta": {"team": "shop", "rack": "r1"}, "tagged_addresses": {"wan": {"address": "h"}},
         "checks": [
           {"http": "http://h/#a", "interval": "5s", "tls_skip_verify": true,
            "header": {"X-Key": ["1"]}, "notes": "first\\n  second END\\n"},
           {"ttl": "1m"}]},
        {"name": "db"},
        {"name": "cache", "check": {"ttl": "1m"}}]}
      """;

  private static Definitions parse(String name, String text) throws InvalidDefinitionException {
    return Definitions.file(FileSyntax.parse(name, text), false);
  }

  @Test
  void hclAndItsConversionEqualTheJsonForm() throws Exception {
    Definitions expected = parse("web.json", JSON);

    assertThat(parse("web.hcl", HCL)).isEqualTo(expected);
    assertThat(parse("web.hcl", HCL.replace("\n", "\r\n"))).isEqualTo(expected);
    assertThat(parse("web.hcl", HCL.replaceAll("(-|  )END\n", "$1END \n"))).isEqualTo(expected);
    assertThat(parse("web.hcl", JSON)).isEqualTo(expected);
    assertThat(parse("web.json", Json.write(Hcl.parse(HCL)))).isEqualTo(expected);
    assertThat(FileSyntax.agentSettings(Hcl.parse(HCL))).containsExactly("datacenter", "acl");
  }

  @Test
  void fileThatIsCutInsideABlockIsRejected() {
    int start = HCL.indexOf("service {") + 1;
    for (int end = start; end < HCL.indexOf("}\nservice { name"); end++) {
      String cut = HCL.substring(0, end);
      assertThatThrownBy(() -> parse("web.hcl", cut))
          .as(cut)
          .hasMessageContaining("invalid HCL at line");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          service { name = web }                          | line 1, column 18: expected a value
          service { tags = ["a" "b"] }                    | a comma or ]
          service { name = "\\d" }                        | write a backslash as
          service { port = 99999999999999999999 }         | a 64-bit integer
          service: {}                                     | expected = or {
          servcie { name = "a" }                          | unknown field "servcie"
          check { name = "a", ttl = 30 }                  | a duration with a unit
          a = [[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[ | levels of nesting
          """)
  void rejectsInvalidFileWithTheCause(String text, String message) {
    assertThatThrownBy(() -> parse("a.hcl", text)).hasMessageContaining(message);
  }

  @Test
  void listsTheFieldsOfDefinitionsThatHaveNoEffect() throws Exception {
    String text =
        """
        acl { token = "of the agent" }
        service { name = "web" token = "t" check { ttl = "1s" output_max_size = 9 shell = "" } }
        """;

    assertThat(FileSyntax.ignoredFields(FileSyntax.parse("web.hcl", text)))
        .containsExactly("output_max_size", "token");
  }
}
