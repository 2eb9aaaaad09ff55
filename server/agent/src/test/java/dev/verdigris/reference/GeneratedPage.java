package dev.verdigris.reference;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Fills the generated tables of a page in `docs/reference`, and keeps the text between them.
///
/// The line `<!-- generated: PREFIX... -->` marks a table. A row goes into the table that has the
/// longest prefix of its name, and the order of the prefixes is that of the rows.
public final class GeneratedPage {
  /// The groups are the marker with any table header, and the prefixes. The old rows follow.
  private static final Pattern TABLE =
      Pattern.compile("(<!-- generated: (.+) -->\n(?:\\|.*\n\\|---.*\n)?)(?:.+\n)*");

  /// @param name selects the table
  /// @param markdown the row's line
  public record Row(String name, String markdown) {
    public static Row of(String name, String... cells) {
      return new Row(
          name,
          Stream.of(cells)
              .map(cell -> cell.replace("|", "\\|"))
              .collect(Collectors.joining(" | ", "| ", " |")));
    }
  }

  private GeneratedPage() {}

  /// Writes the page with these rows to `target/reference`, and fails if the manual's differs.
  public static void assertCurrent(String name, List<Row> rows) throws IOException {
    Path page = Path.of("../../docs/reference", name);
    Path generated = Files.createDirectories(Path.of("target/reference")).resolve(name);
    Files.writeString(generated, fill(Files.readString(page), rows));
    assertThat(page)
        .as("the page is stale; run: cp server/agent/target/reference/%s docs/reference", name)
        .hasSameTextualContentAs(generated);
  }

  static String fill(String page, List<Row> rows) {
    List<String> prefixes = TABLE.matcher(page).results().flatMap(GeneratedPage::prefixes).toList();
    Map<String, List<Row>> byPrefix =
        rows.stream().collect(Collectors.groupingBy(row -> longestPrefix(row, prefixes)));
    assertThat(prefixes).as("each prefix must select a row").isSubsetOf(byPrefix.keySet());
    return TABLE
        .matcher(page)
        .replaceAll(table ->
            Matcher.quoteReplacement(
                prefixes(table)
                    .flatMap(prefix -> byPrefix.getOrDefault(prefix, List.of()).stream())
                    .map(row -> row.markdown() + "\n")
                    .collect(Collectors.joining("", table.group(1), ""))));
  }

  private static Stream<String> prefixes(MatchResult table) {
    return Stream.of(table.group(2).split(" "));
  }

  private static String longestPrefix(Row row, List<String> prefixes) {
    return prefixes.stream()
        .filter(row.name()::startsWith)
        .max(Comparator.comparingInt(String::length))
        .orElseThrow(() ->
            new AssertionError(
                "add a prefix of " + row.name() + " to a line <!-- generated: ... -->"));
  }
}
