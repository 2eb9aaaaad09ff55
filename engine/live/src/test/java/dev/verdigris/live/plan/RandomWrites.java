package dev.verdigris.live.plan;

import dev.verdigris.live.plan.RandomSchema.Column;
import dev.verdigris.live.plan.RandomSchema.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/// Generates transactions that insert, update, delete and replace rows, and change their keys.
record RandomWrites(RandomSchema schema, Random random) {
  /// Returns the statements of one transaction.
  List<String> transaction() {
    int count = random.nextInt(5) == 0 ? 2 + random.nextInt(8) : 1;
    var statements = new ArrayList<String>();
    for (int i = 0; i < count; i++) {
      Table table = schema.tables().get(random.nextInt(schema.tables().size()));
      statements.add(statement(table));
    }
    return statements;
  }

  private String statement(Table table) {
    return switch (random.nextInt(12)) {
      case 0, 1, 2, 3, 4 -> insert("INSERT OR REPLACE", table);
      case 5 -> insert("INSERT OR IGNORE", table);
      case 6, 7 -> "DELETE FROM " + table.name() + " WHERE " + rowFilter(table);
      case 8 -> update(table, table.columns().get(random.nextInt(table.keys())));
      default -> {
        List<Column> cells =
            table.columns().stream().skip(table.keys()).filter(Column::writable).toList();
        yield cells.isEmpty()
            ? insert("INSERT OR REPLACE", table)
            : update(table, cells.get(random.nextInt(cells.size())));
      }
    };
  }

  private String insert(String verb, Table table) {
    var names = new ArrayList<String>();
    var values = new ArrayList<String>();
    for (int i = 0; i < table.columns().size(); i++) {
      Column column = table.columns().get(i);
      if (column.writable()) {
        names.add(column.name());
        values.add(RandomSchema.value(column.kind(), i < table.keys(), random));
      }
    }
    return verb
        + " INTO "
        + table.name()
        + "("
        + String.join(", ", names)
        + ") VALUES ("
        + String.join(", ", values)
        + ")";
  }

  private String update(Table table, Column column) {
    boolean key = table.columns().indexOf(column) < table.keys();
    return "UPDATE OR REPLACE "
        + table.name()
        + " SET "
        + column.name()
        + " = "
        + RandomSchema.value(column.kind(), key, random)
        + " WHERE "
        + rowFilter(table);
  }

  /// Returns a condition that usually matches one row and occasionally all rows.
  private String rowFilter(Table table) {
    Column first = table.columns().getFirst();
    if (random.nextInt(10) == 0) {
      return "true";
    }
    return first.name() + " = " + RandomSchema.value(first.kind(), true, random);
  }
}
