package dev.verdigris.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/// Checks that the generated part of `docs/reference/cli.md` matches the commands' help texts.
class CommandReferenceTest {
  private static final Path PAGE = Path.of("../docs/reference/cli.md");
  private static final String MARKER =
      "<!-- CommandReferenceTest generates the rest of this page from the help texts. -->\n";

  @Test
  void pageMatchesTheHelpTexts() throws IOException {
    String page = Files.readString(PAGE);
    assertThat(page).contains(MARKER);
    String introduction = page.substring(0, page.indexOf(MARKER) + MARKER.length());
    Path generated = Files.createDirectories(Path.of("target")).resolve("cli.md");
    Files.writeString(generated, introduction + CommandReference.render(Main.commandLine()));

    assertThat(PAGE)
        .as("the page is stale; run: cp cli/target/cli.md docs/reference/cli.md")
        .hasSameTextualContentAs(generated);
  }
}
