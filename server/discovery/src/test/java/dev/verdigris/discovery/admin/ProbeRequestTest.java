package dev.verdigris.discovery.admin;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.discovery.definition.CheckDefinition;
import dev.verdigris.discovery.definition.Definitions;
import dev.verdigris.discovery.definition.Json;
import java.util.List;
import org.junit.jupiter.api.Test;

class ProbeRequestTest {
  @Test
  void definitionsArriveUnchanged() throws Exception {
    CheckDefinition check =
        Definitions.check(
            Json.parse(
                """
                {"ID":"c","Name":"c","HTTP":"http://127.0.0.1:1/up","Header":{"A":["b"]},"Interval":"5s"}
                """));
    var request = new ProbeRequest(List.of("c"), List.of("/etc/consul.d"), List.of(check));

    assertThat(ProbeRequest.fromJson(requireNonNull(Json.parse(request.encode()))))
        .isEqualTo(request);
  }

  @Test
  void definitionWithAScriptIsRejected() throws Exception {
    Object json =
        Json.parse(
            """
            {"Service":{"Probe":{"ids":["c"],"definitions":[{"Name":"c","Args":["true"],"Interval":"5s"}]}}}
            """);

    assertThatThrownBy(() -> ProbeRequest.fromJson(requireNonNull(json)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("runs a program");
  }
}
