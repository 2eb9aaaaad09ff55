package dev.verdigris.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class EnvironmentTest {
  private static Config parseWith(Map<String, String> environment) {
    return Config.parse(
        """
        db.path = "db.sqlite"
        api.addr = "127.0.0.1:8080"
        gossip.addr = "127.0.0.1:8787"
        gossip.bootstrap = ["10.0.0.9:1"]
        gossip.plaintext = true
        """,
        "f",
        environment);
  }

  @ParameterizedTest
  @ValueSource(strings = {"VERDIGRIS__", "CORROSION__", ""})
  void variablesOverrideFileWithAnyPrefix(String prefix) {
    Config config =
        parseWith(
            Map.of(
                prefix + "DB__PATH",
                "/x",
                prefix + "API__BIND_ADDR",
                "127.0.0.1:1",
                prefix + "API__AUTHZ__BEARER-TOKEN",
                "t",
                prefix + "GOSSIP__BOOTSTRAP[0]",
                "10.0.0.1:1",
                prefix + "GOSSIP__BOOTSTRAP[1]",
                "10.0.0.2:1",
                prefix + "GOSSIP__IDLE_TIMEOUT_SECS",
                "7",
                "DB",
                "a variable of that name means nothing",
                "PATH",
                "/bin"));
    assertThat(config.db().path()).isEqualTo(Path.of("/x"));
    assertThat(config.api().bindAddrs()).extracting("port").containsExactly(1);
    assertThat(config.api().bearerToken()).isEqualTo("t");
    assertThat(config.gossip().bootstrap()).containsExactly("10.0.0.1:1", "10.0.0.2:1");
    assertThat(config.gossip().idleTimeout()).isEqualTo(Duration.ofSeconds(7));
    assertThat(config.warnings()).hasSize(prefix.isEmpty() ? 6 : 0);
  }

  @Test
  void unprefixedVariableCausesWarningAndPrefixedOneWins() {
    Config config =
        parseWith(
            Map.of("DB__PATH", "/a", "CORROSION__DB__PATH", "/b", "VERDIGRIS__DB__PATH", "/c"));
    assertThat(config.db().path()).isEqualTo(Path.of("/c"));
    assertThat(config.warnings())
        .singleElement()
        .asString()
        .contains("environment DB__PATH", "rename it to VERDIGRIS__DB__PATH");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "10.0.0.1:1|10.0.0.1:1",
        "10.0.0.1:1, [::1]:2|10.0.0.1:1 [::1]:2",
        "[::1]:2,[::2]:2|[::1]:2 [::2]:2",
        "[\"10.0.0.1:1\", \"peer.example\"]|10.0.0.1:1 peer.example",
        "''|''",
      })
  void parsesCommaSeparatedListOrTomlArray(String value, String peers) {
    assertThat(parseWith(Map.of("VERDIGRIS__GOSSIP__BOOTSTRAP", value)).gossip().bootstrap())
        .isEqualTo(peers.isEmpty() ? List.of() : List.of(peers.split(" ")));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "VERDIGRIS__GOSSIP__MAX_MTU|9|gossip.max_mtu (environment VERDIGRIS__GOSSIP__MAX_MTU) must",
        "VERDIGRIS__GOSSIP|x|gossip (environment VERDIGRIS__GOSSIP) is a section",
        "VERDIGRIS__GOSSIP__BOOTSTRAP[5]|x|the list has 1 elements, so the index [5] must be",
      })
  void errorIncludesVariableName(String name, String value, String message) {
    assertThatThrownBy(() -> parseWith(Map.of(name, value)))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining(message);
  }

  @Test
  void warnsOfVariableForUnknownKey() {
    assertThat(parseWith(Map.of("VERDIGRIS__DB__PAHT", "x")).warnings())
        .singleElement()
        .asString()
        .contains(
            "db.paht (environment VERDIGRIS__DB__PAHT) is an unknown key", "did you mean db.path");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "''|info",
        "RUST_LOG=warn|warn",
        "RUST_LOG=warn VERDIGRIS_LOG=debug|debug",
        "VERDIGRIS_LOG=debug VERDIGRIS__LOG__LEVEL=error|error",
        "RUST_LOG=inof,warn|warn",
      })
  void logVariablesSetFilterInOrderOfPrecedence(String variables, String filter) {
    Map<String, String> environment =
        Stream.of(variables.split(" "))
            .filter(variable -> !variable.isEmpty())
            .map(variable -> variable.split("=", 2))
            .collect(Collectors.toMap(parts -> parts[0], parts -> parts[1]));
    Config config = parseWith(environment);
    assertThat(config.log().filter().text()).isEqualTo(filter);
    assertThat(config.warnings()).hasSize(variables.contains("inof") ? 1 : 0);
  }
}
