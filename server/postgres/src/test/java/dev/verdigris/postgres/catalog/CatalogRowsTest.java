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

/// Runs typical client queries against the catalogs for `schema.sql`. The expected rows in
/// `rows.txt` match PostgreSQL 14 with the same tables, except for the formatting of expressions,
/// the owner, booleans (1 and 0 here) and arrays (JSON here).
///
/// `-Dgolden=write` regenerates the file; review the diff afterwards.
class CatalogRowsTest {
  private static final Path ROWS = CatalogFixture.DIRECTORY.resolve("rows.txt");
  private static final Pattern NAME = Pattern.compile("(?m)^-- (.*)$");

  @BeforeAll
  static void regenerateIfRequested() throws IOException {
    if ("write".equals(System.getProperty("golden"))) {
      Files.write(ROWS, actualRows());
    }
  }

  @Test
  void catalogRowsMatchGoldenFile() throws IOException {
    assertThat(actualRows()).containsExactlyElementsOf(Files.readAllLines(ROWS));
  }

  private static List<String> actualRows() throws IOException {
    var lines = new ArrayList<String>();
    try (CatalogFixture shop = CatalogFixture.shop()) {
      String queries = Files.readString(CatalogFixture.DIRECTORY.resolve("queries.sql"));
      NAME.matcher(queries)
          .results()
          .forEach(name -> {
            int end = queries.indexOf(';', name.end());
            lines.add((lines.isEmpty() ? "" : "\n") + "-- " + name.group(1));
            lines.addAll(shop.query(queries.substring(name.end(), end)));
          });
    }
    return lines.stream().flatMap(String::lines).toList();
  }
}
