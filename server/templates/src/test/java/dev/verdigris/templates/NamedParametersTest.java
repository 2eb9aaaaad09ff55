package dev.verdigris.templates;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.client.Statement;
import java.util.Map;
import org.junit.jupiter.api.Test;

class NamedParametersTest {
  @Test
  void rewritesNamedParametersAsNumbered() {
    assertThat(
            NamedParameters.bind(
                "SELECT :a, @b, $c, :a, :none",
                Map.of(":a", 1L, "b", "x", "$c", 2.0, "unused", 3L)))
        .isEqualTo(Statement.of("SELECT ?1, ?2, ?3, ?1, ?4", 1L, "x", 2.0, null));
  }

  @Test
  void ignoresNamesInStringsIdentifiersAndComments() {
    String sql = "SELECT ':a '':a', \":a\", `:a`, [:a] /* :a * */ -- :a\n";

    assertThat(NamedParameters.bind(sql + ", :a", Map.of("a", 1L)))
        .isEqualTo(Statement.of(sql + ", ?1", 1L));
  }
}
