package dev.verdigris.crr.conflicts;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.crr.conflicts.Conflict.Kind;
import dev.verdigris.crr.tables.EngineSql;
import dev.verdigris.crr.tables.Layout;
import dev.verdigris.crr.tables.RowKey;
import dev.verdigris.crr.tables.Tables;
import dev.verdigris.crr.versions.ViewFunctions;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.SqlValue;
import dev.verdigris.model.Timestamp;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.Statement;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ConflictsTest {
  private static final Timestamp WRITE_TIME = Timestamp.ofUnixNanos(1_700_000_000_250_000_000L);

  private final Connection connection = Connection.openMemory();
  private final EngineSql sql = new EngineSql(connection);
  private final Tables tables = new Tables(sql);
  private final Conflicts conflicts = new Conflicts(sql, tables);

  private static RowKey row(String table, SqlValue... key) {
    return new RowKey(table, PackedKey.pack(List.of(key)));
  }

  private static final Conflict DUPLICATE =
      new Conflict(
          Kind.UNIQUE, row("person", SqlValue.of(17)), "email", row("person", SqlValue.of(3)));
  private static final Conflict ORPHAN =
      new Conflict(
          Kind.REFERENCE,
          row("item", SqlValue.of(1), SqlValue.of("a")),
          "buyer",
          row("person", SqlValue.of(3)));

  @BeforeEach
  void setUp() {
    ViewFunctions.register(connection);
    Layout.create(connection, new ActorId(0, 1));
    tables.refresh();
  }

  @AfterEach
  void close() {
    sql.close();
    connection.close();
  }

  @Test
  void createIsIdempotentAndFlagsTheFileFormat() {
    assertThat(tables.haveConflicts()).isFalse();
    assertThat(conflicts.isEmpty()).isTrue();
    conflicts.create();
    conflicts.create();
    assertThat(tables.haveConflicts()).isTrue();
    assertThat(conflicts.isEmpty()).isTrue();
    assertThat(sql.queryLong("SELECT value FROM __vg_state WHERE key = 'format'")).isEqualTo(9);
  }

  @Test
  void findsConflictByEitherRow() {
    conflicts.create();
    conflicts.put(DUPLICATE, List.of(SqlValue.of("ida@example.org")), WRITE_TIME);
    conflicts.put(ORPHAN, List.of(SqlValue.of(3)), WRITE_TIME);
    assertThat(conflicts.of(Kind.UNIQUE, DUPLICATE.row())).containsExactly(DUPLICATE);
    assertThat(conflicts.of(Kind.REFERENCE, DUPLICATE.row())).isEmpty();
    assertThat(conflicts.conflictingWith(Kind.REFERENCE, DUPLICATE.other()))
        .containsExactly(ORPHAN);
    assertThat(conflicts.ofTable(Kind.UNIQUE, "person")).containsExactly(DUPLICATE);

    conflicts.remove(DUPLICATE);
    assertThat(conflicts.of(Kind.UNIQUE, DUPLICATE.row())).isEmpty();
    assertThat(conflicts.isEmpty()).isFalse();
    assertThat(conflicts.takeTouched()).hasSize(3);
  }

  @Test
  void conflictsTableShowsReadableKeysAndValues() {
    conflicts.create();
    conflicts.put(DUPLICATE, List.of(SqlValue.of("ida@example.org")), WRITE_TIME);
    conflicts.put(ORPHAN, List.of(SqlValue.of(3)), WRITE_TIME);
    try (Statement row =
        connection.prepare(
            "SELECT group_concat(concat_ws('|', kind, "
                + "table_name, \"key\", columns, value, other_table, other_key, since), '; ' "
                + "ORDER BY kind DESC) FROM verdigris_conflicts")) {
      row.step();
      assertThat(row.columnText(0))
          .isEqualTo(
              "unique|person|17|email|ida@example.org|person|3|2023-11-14 22:13:20.250; "
                  + "reference|item|1, 'a'|buyer|3|person|3|2023-11-14 22:13:20.250");
    }
  }
}
