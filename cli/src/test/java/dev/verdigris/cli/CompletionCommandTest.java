package dev.verdigris.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class CompletionCommandTest {
  private static final String SEEN = "__fish_seen_subcommand_from ";
  private static final List<String> FISH = script("fish").lines().toList();

  private static String script(String shell) {
    var cli = new Cli();
    assertThat(cli.execute("completion", shell)).as(cli.err()).isZero();
    return cli.out();
  }

  @Test
  void bashScriptCompletesNestedCommandsAndTheirOptions() {
    assertThat(script("bash"))
        .contains("accept-new-ca", "--check-data")
        .containsPattern("(?m)^complete -F _complete_verdigris .*verdigris");
  }

  @Test
  void fishOffersASubcommandOnlyUntilOneIsTyped() {
    assertThat(FISH)
        .filteredOn(line -> line.contains(" -f -a cancel "))
        .singleElement()
        .asString()
        .containsPattern(
            "-n '" + SEEN + "statements; and not " + SEEN + "(list cancel|cancel list)'");
  }

  @Test
  void fishKnowsWhichOptionsTakeAValue() {
    String sim = "complete -c verdigris -n '" + SEEN + "sim' ";
    assertThat(FISH)
        .anyMatch(line -> line.startsWith(sim + "-l json -d "))
        .anyMatch(line -> line.startsWith(sim + "-l seed -r -d "))
        .anyMatch(line -> line.startsWith(sim + "-l scenario -x -a 'steady glomers crash "))
        .anyMatch(line -> line.contains(SEEN + "completion' -x -a 'bash zsh fish'"));
  }

  @Test
  void fishListsAGlobalOptionOnceAndNoHiddenCommand() {
    assertThat(FISH).filteredOn(line -> line.contains(" -l admin-path ")).hasSize(1);
    List<String> hidden =
        Main.commandLine().getSubcommands().values().stream()
            .filter(command -> command.getCommandSpec().usageMessage().hidden())
            .map(command -> " -f -a " + command.getCommandName() + " ")
            .toList();
    assertThat(hidden).isNotEmpty().noneMatch(String.join("\n", FISH)::contains);
  }

  /// Many descriptions have an apostrophe, after which fish would run the rest as code.
  @Test
  void everyFishLineIsOneCommandWithClosedQuotes() {
    String quoted = "'(?:[^'\\\\]++|\\\\['\\\\])*+'";
    assertThat(FISH)
        .anyMatch(line -> line.contains("node\\'s"))
        .allMatch(line -> line.matches("complete -c verdigris( ([\\w-]+|" + quoted + "))+"));
  }
}
