package dev.verdigris.schema;

import static dev.verdigris.crr.tables.Names.quoted;

import dev.verdigris.crr.Engine;
import dev.verdigris.crr.conflicts.Placeholder;
import dev.verdigris.crr.tables.Keys;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.TableColumns;
import dev.verdigris.crr.types.SqlValues;
import dev.verdigris.model.SqlValue;
import dev.verdigris.sqlite.Statement;
import java.util.List;
import java.util.Objects;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;

/// Gives the copy of a table the written values in place of the placeholders that a client has copied.
/// If the client has computed something else from a placeholder, the written value is recorded as discarded.
final class CopiedPlaceholders {
  private final Engine engine;
  private final ParsedSchema.Table copy;
  private final TableColumns columns;
  private final BiPredicate<String, String> isCopied;

  /// @param isCopied tests whether a column of the table may have been copied to a column of the copy
  CopiedPlaceholders(Engine engine, ParsedSchema.Table copy, BiPredicate<String, String> isCopied) {
    this.engine = engine;
    this.copy = copy;
    this.columns = TableColumns.of(engine.sql(), copy.name());
    this.isCopied = isCopied;
  }

  /// Both tables must have the same key. The copy may lose its constraints, which the values violate.
  void restoreFrom(String name) {
    ReplicatedTable table = Objects.requireNonNull(engine.tables().find(name));
    List<Placeholder> placeholders = Placeholder.findAll(engine.sql(), table);
    if (placeholders.isEmpty()) {
      return;
    }
    String unconstrained = new InterimDefinition(copy, columns).sql();
    SchemaChange.applyClusterTable(engine, SchemaText.all("", List.of(unconstrained)));
    for (Placeholder placeholder : placeholders) {
      SqlValue shown = placeholder.shown(); // A hidden row stays in the table.
      if (shown != null && !tryRestore(placeholder, shown)) {
        engine.recordLostValue(name, placeholder);
      }
    }
  }

  /// Returns whether any column of the copy had the placeholder.
  private boolean tryRestore(Placeholder placeholder, SqlValue shown) {
    boolean isRestored = false;
    for (String column : columns.columns()) {
      if (isCopied.test(placeholder.column(), column)) {
        isRestored |= replace(placeholder, column, shown);
      }
    }
    return isRestored;
  }

  /// The comparison converts the placeholder to the column's type, as the client's `INSERT` did.
  private boolean replace(Placeholder placeholder, String column, SqlValue shown) {
    String hasKey =
        columns.keys().stream()
            .map(key -> quoted(key) + " = ?")
            .collect(Collectors.joining(" AND "));
    String update =
        "UPDATE %s SET %2$s = ? WHERE %2$s IS ? AND %3$s RETURNING 1"
            .formatted(quoted(copy.name()), quoted(column), hasKey);
    try (Statement statement = engine.sql().connection().prepare(update)) {
      SqlValues.bind(statement, 1, placeholder.written());
      SqlValues.bind(statement, 2, shown);
      int parameter = 3;
      for (SqlValue key : Keys.values(placeholder.key())) {
        SqlValues.bind(statement, parameter++, key);
      }
      return statement.step();
    }
  }
}
