package dev.verdigris.postgres.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// What the catalogs say of the tables in `schema.sql`, asked as clients ask. The answers in
/// `rows.txt` are those of a PostgreSQL 14 with the same tables, but for how expressions are
/// written, who owns them, and that truths are 1 and 0 here and arrays are JSON.
///
/// `-Dgolden=write` writes the file anew; the difference is for the review.
class CatalogRowsTest {
  private static final Path ROWS = Described.FOLDER.resolve("rows.txt");
  private static final Pattern NAME = Pattern.compile("(?m)^-- (.*)$");

  @BeforeAll
  static void writeIfAsked() throws IOException {
    if ("write".equals(System.getProperty("golden"))) {
      Files.write(ROWS, answers());
    }
  }

  @Test
  void rowsAreTheOnesWrittenDown() throws IOException {
    assertThat(answers()).containsExactlyElementsOf(Files.readAllLines(ROWS));
  }

  private static List<String> answers() throws IOException {
    var lines = new ArrayList<String>();
    try (Described shop = Described.shop()) {
      String queries = Files.readString(Described.FOLDER.resolve("queries.sql"));
      NAME.matcher(queries)
          .results()
          .forEach(
              name -> {
                int end = queries.indexOf(';', name.end());
                lines.add((lines.isEmpty() ? "" : "\n") + "-- " + name.group(1));
                lines.addAll(shop.ask(queries.substring(name.end(), end)));
              });
    }
    return lines.stream().flatMap(String::lines).toList();
  }
}
