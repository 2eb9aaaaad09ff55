package dev.verdigris.postgres.types;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// Checks that the manual's page on PostgreSQL types matches the code.
class TypesDocTest {
  private static final Pattern CODE = Pattern.compile("`([^`]+)`");

  /// Returns the cells of each row of the table under a heading.
  private static List<String[]> table(String heading) throws IOException {
    Path directory = Path.of("").toAbsolutePath();
    while (!Files.exists(directory.resolve("docs/reference/postgres-types.md"))) {
      directory =
          Objects.requireNonNull(directory.getParent(), "no docs/reference/postgres-types.md");
    }
    String document = Files.readString(directory.resolve("docs/reference/postgres-types.md"));
    String section = document.split("## " + heading + "\n", 2)[1].split("\n## ", 2)[0];
    return section
        .lines()
        .filter(line -> line.startsWith("| "))
        .skip(1)
        .map(line -> line.split("\\|"))
        .toList();
  }

  private static List<String> code(String cell) {
    return CODE.matcher(cell).results().map((MatchResult found) -> found.group(1)).toList();
  }

  @Test
  void declaredTypesMapAsDocumented() throws IOException {
    List<String[]> rows = table("Columns");
    assertThat(rows).hasSizeGreaterThan(20);
    for (String[] row : rows) {
      for (String declared : code(row[1])) {
        assertThat(PgType.ofDeclared(declared).name())
            .as(declared)
            .isEqualTo(code(row[2]).getFirst());
      }
    }
  }

  @Test
  void documentedTimeFormatsAreAccepted() throws IOException {
    for (String[] row : table("Times")) {
      for (String stored : code(row[2])) {
        String expression = row[1].contains("text") ? "'" + stored + "'" : stored;
        assertThatCode(() -> EncodedValues.bytes(expression, PgType.TIMESTAMP, true))
            .as(stored)
            .doesNotThrowAnyException();
      }
    }
  }
}
