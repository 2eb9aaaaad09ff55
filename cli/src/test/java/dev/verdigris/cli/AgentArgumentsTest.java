package dev.verdigris.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.cli.agent.AgentCommand;
import dev.verdigris.cli.agent.NodeLauncher;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

class AgentArgumentsTest {
  private static final int LINES = 1_000;
  private static final int WORDS_MAX = 6;

  /// The words from which random command lines are built. `agent` is repeated so that many lines
  /// contain it.
  private static final List<String> WORDS =
      List.of(
          "agent",
          "agent",
          "agent",
          "agent",
          "--dev",
          "--gateway",
          "--until-eof",
          "--corrosion-compat",
          "--log-level",
          "--log-level=debug",
          "--config",
          "-c",
          "-cnode.toml",
          "--config=node.toml",
          "--config=",
          "--api-addr",
          "--api-addr=localhost:1",
          "--api-addr=:1",
          "--api-addr=localhost",
          "--db-path",
          "--db-path=a=b",
          "--admin-path",
          "--admin-path='a b'",
          "node.toml",
          "127.0.0.1:8080",
          "\"a\"",
          "\"a",
          "@file",
          "~/a",
          "a b",
          " ",
          "",
          "-",
          "--",
          "--de",
          "--no-dev",
          "--dev=true",
          "query",
          "help",
          "--help",
          "-h",
          "--version",
          "-V",
          "--nope",
          "\0");

  @Test
  void agreesWithPicocliOnRandomCommandLines() {
    var random = new Random(1);
    int parsedCount = 0;
    for (int i = 0; i < LINES; i++) {
      String[] line =
          random
              .ints(random.nextInt(1, WORDS_MAX + 1), 0, WORDS.size())
              .mapToObj(WORDS::get)
              .toArray(String[]::new);
      NodeLauncher node = AgentArguments.parse(line);
      if (node != null) {
        assertThat(node).as(Arrays.toString(line)).isEqualTo(parseWithPicocli(line));
        parsedCount++;
      }
    }
    assertThat(parsedCount).isGreaterThan(LINES / 100);
  }

  @Test
  void parsesEveryAgentOptionWithoutPicocli() {
    var agent =
        Objects.requireNonNull(Main.commandLine().getSubcommands().get("agent")).getCommandSpec();
    for (OptionSpec option : agent.options()) {
      if (!option.usageHelp() && !option.versionHelp()) {
        for (String name : option.names()) {
          String[] line =
              option.arity().max() == 0
                  ? new String[] {"agent", name}
                  : new String[] {"agent", name, "127.0.0.1:1"};
          assertThat(AgentArguments.parse(line)).isNotNull().isEqualTo(parseWithPicocli(line));
        }
      }
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "agent --help",
        "agent --nope",
        "agent --config",
        "agent --dev -c a",
        "agent --api-addr localhost",
        "--dev agent",
        "query agent"
      })
  void leavesErrorsAndHelpRequestsToPicocli(String line) {
    assertThat(AgentArguments.parse(line.split(" "))).isNull();
  }

  /// @return the node, or null if picocli rejects the line or it does not start a node
  private static @Nullable NodeLauncher parseWithPicocli(String... line) {
    try {
      ParseResult parsed = Main.commandLine(line).parseArgs(line);
      boolean asksForHelp =
          parsed.asCommandLineList().stream()
              .anyMatch(each -> each.isUsageHelpRequested() || each.isVersionHelpRequested());
      return !asksForHelp
              && parsed.hasSubcommand()
              && parsed.subcommand().commandSpec().userObject() instanceof AgentCommand agent
          ? agent.node()
          : null;
    } catch (ParameterException _) {
      return null;
    }
  }
}
