package dev.verdigris.importer;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.OpenMode;
import dev.verdigris.sqlite.SqliteException;
import java.nio.file.Path;
import java.util.ArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SchemaCopyTest {
  private static final String TABLE = "CREATE TABLE t(id INTEGER PRIMARY KEY, a);";

  @Test
  void fullDiskFailsTheImportInsteadOfSkippingAnIndex(@TempDir Path directory) {
    try (var source = Connection.open(directory.resolve("from.db"), OpenMode.READ_WRITE_CREATE);
        var target = Connection.open(directory.resolve("to.db"), OpenMode.READ_WRITE_CREATE)) {
      source.exec(TABLE + "CREATE TABLE crsql_site_id(a); CREATE UNIQUE INDEX t_a ON t(a)");
      target.exec(TABLE + "PRAGMA max_page_count = 1; BEGIN");
      var copy = new SchemaCopy(new Source(source), target, new ArrayList<>());

      assertThatThrownBy(copy::createDependentObjects)
          .isInstanceOf(SqliteException.class)
          .hasMessageContaining("full");
    }
  }
}
