package dev.verdigris.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.ParseResult;

class HyphenatedTextTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "kv|delete|-host",
        "kv|get|-x",
        "db|blame|t|-hot",
        "db|lock|df|-h",
        "exec|-h x",
        "service|deregister|-V2",
        "user|remove|-hal",
        "log|set|-http"
      })
  void textThatIsReadAsAnOptionFailsAndSuggestsTheSeparator(String line) {
    var cli = new Cli();
    assertThat(cli.execute(line.split("\\|"))).isEqualTo(2);
    assertThat(cli.err()).contains("`--`");
  }

  @ParameterizedTest
  @ValueSource(strings = {"-h is down", "-c", "--help"})
  void valueOfAnOptionCanBePassedAsTheErrorSuggests(String text) {
    var cli = new Cli();
    assertThat(cli.execute("service", "maintenance", "on", "--reason", text)).isEqualTo(2);
    assertThat(cli.err()).contains("--reason=VALUE");

    String[] line = {"service", "maintenance", "on", "--reason=" + text};
    ParseResult parsed = Main.commandLine(line).parseArgs(line).subcommand().subcommand();
    assertThat(parsed.matchedOptionValue("--reason", "")).isEqualTo(text);
  }

  @ParameterizedTest
  @ValueSource(strings = {"kv put -h", "kv get key --help", "db lock --help"})
  void helpIsPrintedOnRequest(String line) {
    var cli = new Cli();
    assertThat(cli.execute(line.split(" "))).isZero();
    assertThat(cli.out()).contains("Usage:");
  }
}
