package dev.verdigris.discovery.tables;

import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.Statement;
import java.util.function.Function;

/// A read connection of its own, so that busy clients cannot delay the catalog. Confined to one
/// platform thread.
public final class CatalogReader implements AutoCloseable {
  /// Small, because SQLite discards the cache after each commit of the writer. In an idle node, it
  /// only keeps the last pages of a full load.
  private static final int CACHE_KIB = 256;

  private final Connection connection;
  private final CatalogRows rows;

  /// Takes over a read connection.
  public CatalogReader(Connection connection) {
    this.connection = connection;
    connection.exec("PRAGMA cache_size = -" + CACHE_KIB);
    rows = new CatalogRows(connection::cached);
  }

  /// Runs `work` on one snapshot.
  public <T> T read(Function<CatalogRows, T> work) {
    run("BEGIN");
    try {
      return work.apply(rows);
    } finally {
      if (connection.inTransaction()) {
        run("COMMIT");
      }
    }
  }

  private void run(String sql) {
    try (Statement statement = connection.cached(sql)) {
      statement.run();
    }
  }

  @Override
  public void close() {
    connection.close();
  }
}
