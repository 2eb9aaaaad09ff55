package dev.verdigris.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.component.config.Key;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class DocsTest {
  private static final Path PAGE = Path.of("../..", "docs/reference/configuration.md");
  private static final Pattern ROW =
      Pattern.compile("^\\| `([a-z_]+\\.[a-z0-9_.*-]+)`", Pattern.MULTILINE);
  private static final String IGNORED_KEYS_HEADING = "## Keys without effect";

  private final String page;

  DocsTest() throws IOException {
    page = Files.readString(PAGE);
  }

  @Test
  void documentedKeysMatchTheSchema() {
    List<String> documented =
        ROW.matcher(page.substring(0, page.indexOf(IGNORED_KEYS_HEADING)))
            .results()
            .map(row -> row.group(1))
            .toList();
    assertThat(documented)
        .containsExactlyInAnyOrderElementsOf(
            ConfigSchema.DEFAULT.keys().stream().map(Key::path).toList());
  }

  @Test
  void manualListsKeysThatRequireRestart() {
    String paragraph = page.substring(page.indexOf("need a restart,"));
    List<String> listed =
        Pattern.compile("`([a-z_.*]+)`")
            .matcher(paragraph.substring(0, paragraph.indexOf("\n\n")))
            .results()
            .map(match -> match.group(1))
            .toList();
    assertThat(
            ConfigSchema.DEFAULT.keys().stream()
                .map(Key::path)
                .filter(key -> listed.stream().anyMatch(name -> ConfigSchema.isIn(name, key))))
        .containsExactlyElementsOf(
            ConfigSchema.DEFAULT.keys().stream()
                .filter(key -> !key.is(Key.Trait.RELOADABLE))
                .map(Key::path)
                .toList());
  }

  @Test
  void manualListsIgnoredCorrosionKeys() {
    String rows =
        IgnoredCorrosionKeys.ALL.stream()
            .map(
                ignored ->
                    "| `"
                        + String.join("`, `", ignored.keys())
                        + "` | "
                        + ignored.reason()
                        + " |\n")
            .collect(Collectors.joining());
    assertThat(page).contains("\n|---|---|\n" + rows);
    assertThat(IgnoredCorrosionKeys.ALL)
        .flatExtracting(IgnoredCorrosionKeys::keys)
        .noneMatch(
            key ->
                ConfigSchema.DEFAULT.keys().stream()
                    .anyMatch(schemaKey -> ConfigSchema.isIn(key, schemaKey.path())));
  }
}
