package dev.verdigris.postgres.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.DatabaseImage;
import dev.verdigris.sqlite.OpenMode;
import dev.verdigris.sqlite.Statement;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the catalogs with one writer and several reading sessions on the same database.
class CatalogsTest {
  private static final String TABLES =
      "SELECT group_concat(relname ORDER BY relname)"
          + " FROM pg_catalog.pg_class WHERE relnamespace = 2200 AND relkind = 'r'";

  @TempDir private Path directory;
  private final Catalogs catalogs = new Catalogs();
  private final List<Connection> open = new ArrayList<>();
  private Connection writer;

  @BeforeEach
  void open() {
    writer = Connection.open(directory.resolve("db"), OpenMode.READ_WRITE_CREATE);
    writer.exec("PRAGMA journal_mode = WAL; CREATE TABLE users(id INTEGER PRIMARY KEY)");
  }

  @AfterEach
  void close() {
    open.forEach(Connection::close);
    writer.close();
  }

  private Connection session() {
    Connection session = Connection.open(directory.resolve("db"), OpenMode.READ_ONLY);
    open.add(session);
    Catalogs.register(session, new CatalogFixture.AnnSession());
    catalogs.attachTo(session);
    return session;
  }

  private static String text(Connection connection, String sql) {
    try (Statement row = connection.prepare(sql)) {
      row.step();
      return String.valueOf(row.columnText(0));
    }
  }

  @Test
  void openConnectionSeesSchemaChange() {
    Connection session = session();
    assertThat(text(session, TABLES)).isEqualTo("users");
    writer.exec("CREATE TABLE orders(id INTEGER PRIMARY KEY)");
    catalogs.attachTo(session);
    assertThat(text(session, TABLES)).isEqualTo("orders,users");
  }

  @Test
  void catalogsMatchTransactionSnapshot() {
    Connection session = session();
    writer.exec("CREATE TABLE orders(id INTEGER PRIMARY KEY)");
    session.exec("BEGIN");
    catalogs.attachTo(session);
    assertThat(text(session, TABLES)).isEqualTo("orders,users");
    writer.exec("DROP TABLE orders");
    catalogs.attachTo(session);
    assertThat(text(session, TABLES)).isEqualTo("orders,users");
    session.exec("COMMIT");
    catalogs.attachTo(session);
    assertThat(text(session, TABLES)).isEqualTo("users");
  }

  @Test
  void openCursorKeepsPreviousCatalogs() {
    Connection session = session();
    try (Statement cursor = session.prepare("SELECT oid FROM pg_catalog.pg_class")) {
      cursor.step();
      writer.exec("CREATE TABLE orders(id INTEGER PRIMARY KEY)");
      catalogs.attachTo(session);
      assertThat(text(session, TABLES)).isEqualTo("users");
      assertThat(cursor.step()).isTrue();
    }
    catalogs.attachTo(session);
    assertThat(text(session, TABLES)).isEqualTo("orders,users");
  }

  @Test
  @Tag("long")
  void connectionsShareOneImage() {
    List<DatabaseImage> first = catalogs.images(session());
    for (int i = 1; i < 100; i++) {
      Connection session = session();
      assertThat(text(session, TABLES)).isEqualTo("users");
      assertThat(catalogs.images(session)).isSameAs(first);
    }
  }

  @Test
  void previousImageIsFreedAfterLastReaderCloses() {
    Connection session = session();
    Connection late = session();
    var previous = new WeakReference<>(catalogs.images(session).getFirst());
    writer.exec("CREATE TABLE orders(id INTEGER PRIMARY KEY)");
    catalogs.attachTo(session);
    System.gc();
    assertThat(previous.get()).isNotNull();
    assertThat(text(late, TABLES)).isEqualTo("users");
    late.close();
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> {
          System.gc();
          return previous.get() == null;
        });
  }

  @Test
  void catalogsAreReadOnly() {
    Connection session = session();
    assertThatThrownBy(() -> session.exec("DELETE FROM pg_catalog.pg_class"))
        .hasMessageContaining("readonly");
  }

  @Test
  void tableKeepsOidWhenOtherTablesAreAdded() {
    Connection session = session();
    String oidQuery = "SELECT oid FROM pg_catalog.pg_class WHERE relname = 'users'";
    String before = text(session, oidQuery);
    writer.exec("CREATE TABLE a(id); CREATE TABLE z(id)");
    catalogs.attachTo(session);
    assertThat(text(session, oidQuery)).isEqualTo(before);
  }
}
