package dev.verdigris.sim.system;

import dev.verdigris.sim.system.TableVersion.Column;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/// One step in the history of an application's table. The table has a column `name`, a column `phone` that may be
/// unique, and those that migrations have added.
///
/// @param number counts from 1
record Migration(int number, List<String> statements, TableVersion result, boolean isRebuild) {
  static final int NAME = 0;
  static final int PHONE = 1;

  /// Creates the table.
  static Migration first(boolean hasUniquePhones) {
    var table =
        new TableVersion(
            "people",
            List.of(
                new Column("name", "name", "TEXT", "", "'m1'"),
                new Column(
                    "phone", "phone", "INTEGER", hasUniquePhones ? " NOT NULL UNIQUE" : "", "0")),
            1);
    return new Migration(1, List.of(table.createAs(table.name())), table, false);
  }

  Migration next(RandomGenerator random) {
    int next = number + 1;
    String alter = "ALTER TABLE " + result.name();
    int last = result.columns().size() - 1;
    Column lastColumn = result.columns().get(last);
    return switch (random.nextInt(last > PHONE ? 0 : 2, 12)) {
      case 0 -> followedBy(alter + " DROP COLUMN " + lastColumn.name(), result.withoutLastColumn());
      case 1 ->
          followedBy(
              alter + " RENAME COLUMN " + lastColumn.name() + " TO c" + next,
              result.with(last, lastColumn.renamed("c" + next)));
      case 2, 3 ->
          followedBy(
              alter + " ADD COLUMN c" + next + " TEXT DEFAULT ''",
              result.plus(new Column("c" + next, "c" + next, "TEXT", "", "''")));
      case 4 -> followedBy(alter + " RENAME TO people" + next, result.renamed("people" + next));
      case 5 -> recreate();
      default -> rebuild(RebuildStyle.values()[random.nextInt(3)], random.nextInt(3) == 0);
    };
  }

  private Migration followedBy(String statement, TableVersion table) {
    return new Migration(number + 1, List.of(statement), table, false);
  }

  private Migration recreate() {
    var table = new TableVersion(result.name(), marked().columns(), number + 1);
    return new Migration(
        number + 1,
        List.of("DROP TABLE " + table.name(), table.createAs(table.name())),
        table,
        false);
  }

  /// The ways in which migration tools rebuild a table.
  enum RebuildStyle {
    /// Django, Prisma and Alembic, as SQLite's manual recommends.
    RENAME_COPY,
    /// Older releases of Django and Knex.
    RENAME_ORIGINAL,
    /// Rails and Sequelize.
    COPY_BACK
  }

  Migration rebuild(RebuildStyle style, boolean changesType) {
    TableVersion table = changesType ? withOtherPhoneType(marked()) : marked();
    String name = table.name();
    var statements = new ArrayList<String>();
    switch (style) {
      case RENAME_COPY -> {
        statements.addAll(copy(table, name, "new_" + name));
        statements.add("ALTER TABLE new_%1$s RENAME TO %1$s".formatted(name));
      }
      case RENAME_ORIGINAL -> {
        statements.add("ALTER TABLE %1$s RENAME TO old_%1$s".formatted(name));
        statements.addAll(copy(table, "old_" + name, name));
      }
      case COPY_BACK -> {
        statements.addAll(copy(result, name, "backup_" + name));
        statements.addAll(copy(table, "backup_" + name, name));
      }
    }
    return new Migration(number + 1, statements, table, true);
  }

  private static List<String> copy(TableVersion definition, String from, String to) {
    return List.of(
        definition.createAs(to),
        "INSERT INTO %1$s (%2$s) SELECT %2$s FROM %3$s"
            .formatted(to, definition.columnList(), from),
        "DROP TABLE " + from);
  }

  /// Returns the table with a default that no other migration gives it.
  private TableVersion marked() {
    Column name = result.columns().get(NAME);
    return result.with(
        NAME,
        new Column(
            name.identity(),
            name.name(),
            name.type(),
            name.constraints(),
            "'m" + (number + 1) + "'"));
  }

  private static TableVersion withOtherPhoneType(TableVersion table) {
    Column phone = table.columns().get(PHONE);
    String type = phone.type().equals("TEXT") ? "INTEGER" : "TEXT";
    return table.with(
        PHONE,
        new Column(
            phone.identity(), phone.name(), type, phone.constraints(), phone.defaultValue()));
  }
}
