package dev.verdigris.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class OutlineTest {
  @Test
  void indentsNestedValuesAndHidesControlCharacters() {
    var signer = new LinkedHashMap<String, @Nullable Object>();
    signer.put("name", "a\033[2J");
    signer.put("up", true);
    var value = new LinkedHashMap<String, @Nullable Object>();
    value.put("signers", List.of(signer, Map.of()));
    value.put("heads", Map.of("a", List.of(1L, 2L)));
    value.put("behind", List.of());
    value.put("since", null);

    assertThat(Outline.of(value))
        .isEqualTo(
            """
            signers:
              - name: a\u00b7[2J
                up: yes
              - none
            heads:
              a: 1, 2
            behind: none
            since: -\
            """);
  }
}
