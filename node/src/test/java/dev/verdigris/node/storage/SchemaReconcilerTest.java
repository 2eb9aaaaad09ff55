package dev.verdigris.node.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.node.lifecycle.NodeException;
import dev.verdigris.node.settings.SchemaSettings;
import dev.verdigris.node.settings.StorageSettings;
import dev.verdigris.schema.Ddl;
import dev.verdigris.schema.Permission;
import dev.verdigris.schema.SchemaException;
import dev.verdigris.store.ReaperConfig;
import dev.verdigris.store.database.Store;
import dev.verdigris.time.HybridClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SchemaReconcilerTest {
  private static final String T = "CREATE TABLE t(id INTEGER PRIMARY KEY NOT NULL, a)";

  @TempDir Path directory;

  private Path schema;
  private Store store;

  @BeforeEach
  void open() throws IOException {
    schema = Files.createDirectory(directory.resolve("schema"));
    store =
        Stores.open(
            StorageSettings.of(directory.resolve("db.sqlite")),
            ReaperConfig.OFF,
            new HybridClock(() -> 1),
            _ -> {});
  }

  @AfterEach
  void close() {
    store.close();
  }

  private SchemaSettings config(boolean strict) {
    return new SchemaSettings(List.of(schema), strict, Ddl.LOCAL);
  }

  private void write(String name, String sql) throws IOException {
    Files.writeString(schema.resolve(name), sql);
  }

  @Test
  void rejectedSchemaKeepsPreviousOneAndIsReportedUntilFixed() throws Exception {
    write("a.sql", T + " -- the end");
    write("b.sql", "CREATE TABLE u(id INTEGER PRIMARY KEY NOT NULL)");
    var reconciler = new SchemaReconciler(store, config(false));
    reconciler.start();
    assertThat(store.hiddenSchemaStats().tables()).containsExactly("t", "u");

    write(
        "b.sql",
        "CREATE TABLE v(id INTEGER PRIMARY KEY NOT NULL);\n" + "CREATE VIEW w AS SELECT 1");
    new SchemaReconciler(store, config(false)).start();
    assertThatThrownBy(() -> reconciler.apply(Permission.ADDITIVE))
        .isInstanceOf(SchemaException.class)
        .hasMessageContaining(schema.resolve("b.sql") + " line 2 (CREATE VIEW w");
    SchemaException rejection = Objects.requireNonNull(reconciler.rejection());
    assertThat(rejection.code()).isEqualTo(SchemaException.Code.UNSUPPORTED_STATEMENT);
    assertThat(Objects.requireNonNull(rejection.location()).line()).isEqualTo(2);
    assertThat(store.hiddenSchemaStats().tables()).containsExactly("t", "u");

    write("b.sql", "CREATE TABLE v(id INTEGER PRIMARY KEY NOT NULL)");
    var result = Objects.requireNonNull(reconciler.apply(Permission.ADDITIVE).result());
    assertThat(result.outcome().omittedTables()).containsExactly("u");
    assertThat(reconciler.rejection()).isNull();
  }

  @Test
  void strictModeFailsStartOnRejectedOrUnreadableSchema() throws Exception {
    write("a.sql", "CREATE TABLE t(id)");
    assertThatThrownBy(() -> new SchemaReconciler(store, config(true)).start())
        .isInstanceOf(NodeException.class)
        .hasMessageContaining("line 1")
        .hasMessageContaining("db.schema_strict");
    write("a.sql", T);
    new SchemaReconciler(store, config(true)).start();
    Files.delete(schema.resolve("a.sql"));
    Files.delete(schema);
    assertThatThrownBy(() -> new SchemaReconciler(store, config(true)).start())
        .isInstanceOf(NodeException.class)
        .hasMessageContaining("cannot be read");
  }

  @Test
  void missingSchemaFilesDoNotDropTables() throws Exception {
    write("a.sql", T);
    var reconciler = new SchemaReconciler(store, config(false));
    reconciler.start();
    Files.delete(schema.resolve("a.sql"));
    assertThatThrownBy(() -> reconciler.apply(Permission.DESTRUCTIVE))
        .isInstanceOf(SchemaException.class)
        .hasMessageContaining("no schema files");
    Files.delete(schema);
    assertThatThrownBy(() -> reconciler.apply(Permission.DESTRUCTIVE))
        .isInstanceOf(SchemaException.class)
        .hasMessageContaining("cannot be read");
    assertThat(store.hiddenSchemaStats().tables()).containsExactly("t");

    Files.createDirectory(schema);
    write("b.sql", "CREATE TABLE u(id INTEGER PRIMARY KEY NOT NULL)");
    reconciler.apply(Permission.DESTRUCTIVE);
    assertThat(store.hiddenSchemaStats().tables()).containsExactly("u");
    assertThat(store.hiddenSchemaStats().absent())
        .singleElement()
        .satisfies(absent -> assertThat(absent.table()).isEqualTo("t"));
  }
}
