package dev.verdigris.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/// `docs/cli.md` names every command and option there is, and none that there is not; and commands
/// on all pages can be pasted.
class DocsTest {
  private static final Pattern HEADING = Pattern.compile("(?m)^##+ `(verdigris [a-z -]+)");
  private static final Pattern OPTION = Pattern.compile("`(--[a-z-]+)");

  /// A command line among other text, and a comment behind it: zsh takes it for arguments.
  private static final Pattern COMMENTED =
      Pattern.compile("(?m)^ *(\\./|mvn |verdigris |bench/|sudo |systemctl |curl ).* #(?: .*)?$");

  private static final Pattern SHELL = Pattern.compile("(?ms)^```sh$.*?^```$");

  private final String page = read("docs/reference/cli.md");

  @Test
  void everyCommandAndOptionIsDocumented() {
    for (CommandSpec command : commands()) {
      assertThat(page).contains("`" + command.qualifiedName());
      for (OptionSpec option : command.options()) {
        boolean isOfAll = option.inherited() || option.usageHelp() || option.versionHelp();
        assertThat(isOfAll ? page : section(command))
            .as(command.qualifiedName())
            .contains("`" + option.longestName());
      }
    }
  }

  /// What the page says of a command, and of those it belongs with.
  private String section(CommandSpec command) {
    String[] names = command.qualifiedName().split(" ", 3);
    int start = names.length == 1 ? 0 : page.indexOf("\n## `" + names[0] + " " + names[1] + "`");
    assertThat(start).as("a section about " + command.qualifiedName()).isNotNegative();
    int end = page.indexOf("\n## ", start + 1);
    return names.length == 1 || end < 0 ? page.substring(start) : page.substring(start, end);
  }

  @Test
  void nothingIsDocumentedThatDoesNotExist() {
    List<String> names = commands().stream().map(CommandSpec::qualifiedName).toList();
    var headings = HEADING.matcher(page);
    while (headings.find()) {
      assertThat(names).contains(headings.group(1).strip());
    }
    List<String> options =
        commands().stream()
            .flatMap(command -> command.options().stream())
            .flatMap(option -> Stream.of(option.names()))
            .distinct()
            .toList();
    var mentioned = OPTION.matcher(page);
    while (mentioned.find()) {
      assertThat(options).contains(mentioned.group(1));
    }
  }

  @Test
  void whatIsToBePastedHasNoCommentsWhichZshTakesForArguments() throws IOException {
    var pages = new ArrayList<>(List.of(find("README.md"), find("CONTRIBUTING.md")));
    try (Stream<Path> docs = Files.walk(find("docs"))) {
      docs.filter(file -> file.toString().endsWith(".md")).forEach(pages::add);
    }
    for (Path file : pages) {
      String text = Files.readString(file);
      assertThat(text).as("%s", file).doesNotContainPattern(COMMENTED);
      assertThat(SHELL.matcher(text).results())
          .as("%s", file)
          .allSatisfy(block -> assertThat(block.group()).doesNotContainPattern("(?m)(^| )#( |$)"));
    }
  }

  private static List<CommandSpec> commands() {
    var found = new ArrayList<CommandSpec>();
    collect(Main.commandLine(), found);
    return found;
  }

  private static void collect(CommandLine command, List<CommandSpec> found) {
    if (!command.getCommandSpec().usageMessage().hidden()) {
      found.add(command.getCommandSpec());
      command.getSubcommands().values().forEach(inner -> collect(inner, found));
    }
  }

  private static String read(String page) {
    try {
      return Files.readString(find(page));
    } catch (IOException failure) {
      throw new AssertionError(failure);
    }
  }

  private static Path find(String page) {
    for (Path folder = Path.of("").toAbsolutePath(); folder != null; folder = folder.getParent()) {
      Path file = folder.resolve(page);
      if (Files.exists(file) && Files.exists(folder.resolve("docs/reference/cli.md"))) {
        return file;
      }
    }
    throw new AssertionError("no " + page);
  }
}
