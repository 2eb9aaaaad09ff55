package dev.verdigris.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.verdigris.io.ReservedPort;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class MainTest {
  private final Cli cli = new Cli();

  @Test
  void printsVersionAndHelpToStandardOutput() {
    assertThat(cli.execute("--version")).isZero();
    assertThat(cli.out()).startsWith("verdigris ");
    assertThat(cli.execute("--help")).isZero();
    assertThat(cli.out()).contains("Usage: verdigris").doesNotContain("train-start");
    assertThat(cli.err()).isEmpty();
  }

  @Test
  void helpFitsOneScreenAndListsOnlyExistingCommands() {
    assertThat(cli.execute("--help")).isZero();

    assertThat(cli.out().lines()).hasSizeLessThan(24).allMatch(line -> line.length() < 80);
    assertThat(
            Pattern.compile("(?m)^.{9} (\\S+) {2,}\\S")
                .matcher(cli.out())
                .results()
                .map(row -> row.group(1)))
        .contains("init", "members", "status", "doctor")
        .doesNotContain("health", "plumtree", "sync")
        .isSubsetOf(Commands.ALL.keySet());
    assertThat(cli.out()).contains("verdigris help --all");
  }

  @Test
  void supersededSubcommandsAreListedOnlyWithAll() {
    assertThat(cli.execute("cluster", "--help")).isZero();
    assertThat(cli.out())
        .contains("\n  verify ")
        .doesNotContain("membership-states", "\n  members ");
    assertThat(cli.execute("help", "--all", "cluster")).isZero();
    assertThat(cli.out()).contains("membership-states", "\n  members ");
  }

  @ParameterizedTest
  @CsvSource({
    "version, verdigris --version",
    "leave, verdigris node leave",
    "help leave, verdigris node leave",
    "catalog services, verdigris service list",
    "catalog nodes, verdigris members"
  })
  void commandOfConsulLeadsToItsEquivalent(String command, String equivalent) {
    assertThat(cli.execute(command.split(" "))).isEqualTo(2);
    assertThat(cli.err()).contains("`" + equivalent + "`").hasLineCount(2);
  }

  @Test
  void synonymsAreUnknownAndLeadToExistingCommands() {
    CommandLine all = Main.commandLine();
    assertThat(Synonyms.ADVICE.keySet()).doesNotContainAnyElementsOf(Commands.ALL.keySet());
    assertThat(
            Pattern.compile("`verdigris ([a-z][a-z ]*)`")
                .matcher(Synonyms.ADVICE.toString())
                .results()
                .map(name -> name.group(1)))
        .isNotEmpty()
        .allMatch(name -> Examples.find(all, name) != null);
  }

  @Test
  void completeHelpGroupsEveryCommandByTaskWithCorrosionsLast() {
    assertThat(cli.execute("help", "--all")).isZero();

    assertThat(cli.out())
        .containsSubsequence(
            "Service discovery",
            "\nSet up a cluster:\n  init ",
            "\nMove from Corrosion:\n",
            "\n  plumtree ",
            "\nGlobal options:\n");
    Commands.ALL.keySet().stream()
        .filter(name -> !name.equals("train-start"))
        .forEach(name -> assertThat(cli.out()).containsOnlyOnce("\n  " + name + " "));
  }

  @Test
  void usageErrorExitsWith2() {
    assertThat(cli.execute()).isEqualTo(2);
    assertThat(cli.execute("--nope")).isEqualTo(2);
    assertThat(cli.execute("cluster")).isEqualTo(2);
    assertThat(cli.execute("tls", "server", "generate")).isEqualTo(2);
    assertThat(cli.execute("query", "SELECT 1", "--api-addr", "localhost")).isEqualTo(2);
    assertThat(cli.err())
        .contains(
            "Missing subcommand",
            "Unknown option: '--nope'",
            "Try 'verdigris cluster --help'",
            "Missing required parameter: 'IP'",
            "'localhost' is not an address such as 127.0.0.1:8080");
    assertThat(cli.out()).isEmpty();
  }

  @Test
  void reportsUnknownCommandWithSuggestion() {
    assertThat(cli.execute("qery", "SELECT 1")).isEqualTo(2);
    assertThat(cli.execute("sync", "generat")).isEqualTo(2);
    assertThat(cli.err())
        .contains(
            "Unknown command 'verdigris qery'",
            "verdigris query",
            "Unknown command 'verdigris sync generat'");
  }

  @Test
  void reportsInvalidValueWithoutJavaTerms() {
    cli.execute("query", "SELECT 1", "--timeout", "abc");
    cli.execute("query", "SELECT 1", "--api-addr", "127.0.0.1:1", "--timeout", "-1");
    cli.execute("import", "--from", "a", "--actor-id", "abc");
    assertThat(cli.err())
        .contains(
            "'abc' is not an integer", "--timeout must not be negative", "'abc' is not a UUID")
        .doesNotContain("java");
  }

  @Test
  void failurePrintsOneLineAndExitsWith1() {
    assertThat(cli.execute("cluster", "members", "--admin-path", "/nonexistent")).isEqualTo(1);
    assertThat(cli.err())
        .startsWith("verdigris: cannot reach the admin socket /nonexistent")
        .hasLineCount(1);
    assertThat(cli.out()).isEmpty();
  }

  @Test
  void suggestsRemedyWhenConnectionIsRefused() throws IOException {
    int port = ReservedPort.reserve().number();
    assertThat(cli.execute("query", "SELECT 1", "--api-addr", "127.0.0.1:" + port)).isEqualTo(1);
    assertThat(cli.err()).contains("check that the agent is running", "--api-addr").hasLineCount(1);
  }

  @Test
  void acceptsGlobalOptionsBeforeAndAfterSubcommand() {
    cli.execute("--admin-path", "/before", "sync", "generate");
    cli.execute("sync", "--admin-path", "/between", "generate");
    cli.execute("sync", "generate", "--admin-path", "/after");
    assertThat(cli.err().lines())
        .satisfiesExactly(
            line -> assertThat(line).contains("/before"),
            line -> assertThat(line).contains("/between"),
            line -> assertThat(line).contains("/after"));
  }

  @Test
  void rejectsDevWithConfig() {
    assertThat(cli.execute("agent", "--dev", "-c", "x.toml")).isEqualTo(2);
    assertThat(cli.err()).contains("--dev cannot be combined with --config");
  }

  @Test
  void agentReportsPathOfMissingConfiguration() {
    assertThat(cli.execute("agent", "-c", "/nonexistent/x.toml")).isEqualTo(1);
    assertThat(cli.err()).contains("/nonexistent/x.toml");
  }

  @Test
  void helpCommandShowsSubcommandHelp() {
    assertThat(cli.execute("help", "db", "check")).isZero();
    assertThat(cli.out()).contains("Usage: verdigris db check", "Examples:\n  verdigris db check");
    assertThat(cli.execute("help", "db", "chekc")).isEqualTo(2);
    assertThat(cli.err()).contains("Unknown command 'verdigris db chekc'");
  }

  @Test
  void allHelpExamplesParse() {
    Pattern word = Pattern.compile("'([^']*)'|\"([^\"]*)\"|([^ ]+)");
    CommandLine all = Main.commandLine();
    for (String example : Examples.BY_COMMAND.values().stream().flatMap(List::stream).toList()) {
      String command =
          example.replaceFirst("^source <\\((.*)\\)$", "$1").replaceFirst(" [|<>] .*$", "");
      String[] words =
          word.matcher(command)
              .results()
              .map(found -> found.group().replaceAll("^['\"]|['\"]$", ""))
              .toArray(String[]::new);
      assertThat(words[0]).isEqualTo("verdigris");
      assertThatCode(() -> all.parseArgs(Arrays.copyOfRange(words, 1, words.length)))
          .as(example)
          .doesNotThrowAnyException();
    }
  }

  @Test
  void aotTrainingPrintsNothing() {
    assertThat(cli.execute("train-start", "--rows", "8")).isZero();
    assertThat(cli.out() + cli.err()).isEmpty();
  }

  @Test
  void registersOnlyCommandsThatArgumentsMayReferTo() {
    assertThat(Commands.requiredFor("-c", "db", "query", "SELECT 1")).containsOnly("db", "query");
    assertThat(Commands.requiredFor("--help")).isEqualTo(Commands.ALL.keySet());
    assertThat(Commands.requiredFor("qeury")).isEqualTo(Commands.ALL.keySet());
    assertThat(Commands.requiredFor("help", "db")).isEqualTo(Commands.ALL.keySet());
    CommandLine all = Main.commandLine();
    Commands.ALL.forEach((name, type) ->
        assertThat(all.getSubcommands())
            .hasEntrySatisfying(
                name,
                command -> assertThat(command.getCommandSpec().userObject()).isInstanceOf(type)));
    assertThat(Examples.BY_COMMAND.keySet()).allMatch(names -> Examples.find(all, names) != null);
  }
}
