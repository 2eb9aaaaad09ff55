package dev.verdigris.schema;

import static dev.verdigris.crr.tables.Names.quoted;

import dev.verdigris.crr.Engine;
import dev.verdigris.crr.tables.NameMap;
import dev.verdigris.crr.tables.ReplicatedTable;
import dev.verdigris.crr.tables.UnwrittenCells;
import dev.verdigris.sql.HiddenKey;
import dev.verdigris.sql.Name;
import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// Keeps the rows that nodes insert while another node replaces a table's [HiddenKey].
///
/// That node deletes the rows that it has, drops the table, and records which table succeeds it.
/// The rows that remain on another node are therefore missing from the successor. Each node inserts
/// its own ones there, and keeps those that do not fit in a local table.
public final class RekeyedTables {
  private static final String SUFFIX = "_unkeyed";

  /// A local table with this node's remaining rows of a replaced table.
  ///
  /// @param replaced the identity of the replaced table
  /// @param successor the identity of the table that replaces it
  /// @param columns the names that the columns had when the table was replaced
  private record Copy(String name, String replaced, String successor, List<String> columns) {}

  private final Engine engine;
  private final Connection connection;
  private final ClusterElements elements;
  private final List<Copy> copies = new ArrayList<>();

  RekeyedTables(Engine engine, ClusterElements elements) {
    this.engine = engine;
    this.connection = engine.sql().connection();
    this.elements = elements;
  }

  /// Records in the cluster schema that a table succeeds one with a hidden key.
  public static void recordSuccessor(
      Engine engine, ReplicatedTable replaced, ReplicatedTable successor) {
    new ClusterTable(engine, false).setSuccessor(replaced.identity(), successor.identity());
  }

  /// Returns the error for replacing a hidden key while a member could not keep its rows.
  public static SchemaException outdatedMember(String table, String member) {
    return new SchemaException(
        SchemaException.Code.UNSUPPORTED_STATEMENT,
        ("cannot add a primary key to table '%s' because the member %s runs Verdigris 0.1.0, which"
                + " would lose rows; upgrade all nodes first, or declare the key in CREATE TABLE")
            .formatted(table, member));
  }

  /// Copies this node's rows of a table that is about to be dropped, if it has a successor.
  void save(String dropped) {
    String identity = elements.identity(dropped);
    ReplicatedTable table =
        engine.tables().find(engine.tables().identities().tables().nameOf(identity));
    String successor = table == null ? null : new ClusterTable(engine, false).successor(identity);
    if (table == null || successor == null || !table.keys().equals(List.of(HiddenKey.COLUMN))) {
      return;
    }
    NameMap local = engine.tables().identities().columns(identity);
    var columns = new ArrayList<String>();
    var selected = new ArrayList<String>();
    for (int i = 0; i < table.columns().size(); i++) {
      if (table.hasColumn(i)) {
        String column = table.columns().get(i);
        columns.add(elements.naming().columns(identity).requestedName(local.identityOf(column)));
        selected.add(quoted(column));
      }
    }
    if (columns.isEmpty()) {
      return;
    }
    String name = freeName(table.name() + SUFFIX);
    connection.exec(
        "CREATE TABLE %s AS SELECT %s FROM %s AS t WHERE %s"
            .formatted(
                quoted(name),
                String.join(", ", selected),
                quoted(table.name()),
                UnwrittenCells.isOwnRow(table)));
    copies.add(new Copy(name, identity, successor, columns));
  }

  private String freeName(String base) {
    Set<String> taken = ParsedSchema.names(connection);
    String name = base;
    for (int i = 2; taken.contains(Name.folded(name)) || elements.isLive(name); i++) {
      name = base + '_' + i;
    }
    return name;
  }

  /// Moves the saved rows to their tables, as writes of the current local transaction.
  ///
  /// @return a description of each table for which some rows did not fit
  List<String> restore() {
    var unfit = new ArrayList<String>();
    NameMap local = engine.tables().identities().tables();
    for (Copy copy : copies) {
      boolean isNeeded =
          elements.naming().tables().isLive(copy.successor())
              && engine.tables().find(local.nameOf(copy.replaced())) == null;
      ReplicatedTable successor = engine.tables().find(local.nameOf(copy.successor()));
      if (isNeeded && successor != null) {
        move(copy, successor);
      }
      if (isNeeded && nextRow(copy, 0) != 0) {
        unfit.add(
            "table %s: rows that this node inserted do not fit the new definition; the local table %s has them"
                .formatted(elements.naming().tables().nameOf(copy.successor()), copy.name()));
      } else {
        connection.exec("DROP TABLE " + quoted(copy.name()));
      }
    }
    return unfit;
  }

  private void move(Copy copy, ReplicatedTable successor) {
    String columns =
        copy.columns().stream()
            .map(engine.tables().identities().columns(copy.successor())::nameOf)
            .map(column -> quoted(column))
            .collect(Collectors.joining(", "));
    String source = " FROM " + quoted(copy.name()) + " WHERE _rowid_ = ";
    engine.keys().clearTableCache();
    String insert = "INSERT INTO " + quoted(successor.name()) + " (" + columns + ") SELECT *";
    for (long row = nextRow(copy, 0); row != 0; row = nextRow(copy, row)) {
      try (Statement statement =
          engine.keys().complete(connection.prepare(insert + source + row), successor.name())) {
        statement.run();
      } catch (SqliteException e) {
        if (e.isFatal() || e.isInterrupted() || !connection.inTransaction()) {
          throw e;
        }
        continue; // the row stays in the copy
      }
      connection.exec("DELETE" + source + row);
    }
  }

  /// Returns the next rowid of a copy, or 0 if there is none.
  private long nextRow(Copy copy, long after) {
    try (Statement row =
        connection.prepare(
            "SELECT min(_rowid_) FROM " + quoted(copy.name()) + " WHERE _rowid_ > " + after)) {
      row.step();
      return row.columnLong(0);
    }
  }
}
