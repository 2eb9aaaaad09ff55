package dev.verdigris.postgres.sql.schema;

import dev.verdigris.postgres.sql.command.UnsupportedSqlException;
import dev.verdigris.sql.ColumnDefinition;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.GeneratedDefault;
import dev.verdigris.sql.Name;
import org.jspecify.annotations.Nullable;

/// An existing sequence: one that is [stored][Sequences], or that of a column, which is named
/// `table_column_seq` and needs no storage.
///
/// @param table the table for which its values are generated
/// @param isNarrow whether its values must fit in 32 bits
/// @param column null for a stored sequence
public record Sequence(
    String name,
    String table,
    long increment,
    boolean isNarrow,
    @Nullable ColumnDefinition column) {
  /// Returns null if there is no such sequence.
  public static @Nullable Sequence find(String name, Schema schema) {
    CreateTable stored = schema.definition(Sequences.table(name));
    if (stored != null) {
      boolean isNarrow = GeneratedDefault.isInt4Key(stored.columns().getFirst());
      return new Sequence(name, stored.name().text(), Sequences.increment(stored), isNarrow, null);
    }
    return findByColumnName(name, schema);
  }

  /// @throws UnsupportedSqlException if there is no such sequence
  public static Sequence require(String name, Schema schema) {
    Sequence sequence = find(name, schema);
    if (sequence == null) {
      throw UnsupportedSqlException.noRelation(name);
    }
    return sequence;
  }

  /// Finds the column even if it is not generated, because dumps and migrations refer to its
  /// sequence before they set the default, and after they drop it.
  private static @Nullable Sequence findByColumnName(String name, Schema schema) {
    boolean mayBeShortened = UserTypes.unqualified(name).length() == Sequences.NAME_CHARS_MAX;
    for (String table : schema.tables()) {
      CreateTable definition =
          mayBeShortened || Name.folded(name).startsWith(Name.folded(table))
              ? schema.definition(table)
              : null;
      if (definition != null) {
        for (ColumnDefinition column : definition.columns()) {
          if (name.equalsIgnoreCase(Sequences.nameOf(table, column.name().text()))) {
            return of(table, column);
          }
        }
      }
    }
    return null;
  }

  /// @throws UnsupportedSqlException if there is no such column
  public static Sequence ofColumn(String table, String column, Schema schema) {
    CreateTable definition = schema.definition(table);
    if (definition == null) {
      throw UnsupportedSqlException.noRelation(table);
    }
    ColumnDefinition found = definition.column(Name.of(column));
    if (found != null) {
      return of(definition.name().text(), found);
    }
    throw new UnsupportedSqlException(
        "42703", "column \"" + column + "\" of relation \"" + table + "\" does not exist");
  }

  private static Sequence of(String table, ColumnDefinition column) {
    return new Sequence(
        Sequences.nameOf(table, column.name().text()),
        table,
        1,
        GeneratedDefault.isInt32Key(column),
        column);
  }

  /// Returns whether this is the sequence of a column that is declared to be generated.
  public boolean isInUse() {
    if (column == null) {
      return false;
    }
    GeneratedDefault.Kind kind = GeneratedDefault.kind(column);
    return kind != null && kind != GeneratedDefault.Kind.NONE;
  }
}
