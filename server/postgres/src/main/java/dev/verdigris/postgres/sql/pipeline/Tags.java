package dev.verdigris.postgres.sql.pipeline;

import dev.verdigris.sql.AlterTable;
import dev.verdigris.sql.Command;
import dev.verdigris.sql.CreateTable;
import dev.verdigris.sql.CreateTrigger;
import dev.verdigris.sql.Delete;
import dev.verdigris.sql.Insert;
import dev.verdigris.sql.Select;
import dev.verdigris.sql.Update;

/// Derives the command tag that PostgreSQL sends when a statement completes.
///
/// Sources: postgresql.org/docs/current/protocol-message-formats.html, `CommandComplete`.
public final class Tags {
  /// PostgreSQL sends `SELECT` and the number of rows instead, if it knows that number.
  public static final String CREATE_TABLE_AS = "CREATE TABLE AS";

  private Tags() {}

  public static String of(Command command) {
    return switch (command) {
      // Clients expect rows only from a SELECT.
      case Select _, Command.Explain _, Command.Pragma _ -> "SELECT";
      case Insert _ -> "INSERT";
      case Update _ -> "UPDATE";
      case Delete _ -> "DELETE";
      case CreateTable table -> table.select() == null ? "CREATE TABLE" : CREATE_TABLE_AS;
      case Command.CreateVirtualTable _ -> "CREATE TABLE";
      case Command.CreateIndex _ -> "CREATE INDEX";
      case Command.CreateView _ -> "CREATE VIEW";
      case CreateTrigger _ -> "CREATE TRIGGER";
      case AlterTable _ -> "ALTER TABLE";
      case Command.Drop drop -> "DROP " + drop.objectType();
      case Command.RenameIndex _ -> "ALTER INDEX";
      case Command.DropTables _ -> "DROP TABLE";
      case Command.Analyze _ -> "ANALYZE";
      case Command.Vacuum _ -> "VACUUM";
      case Command.Reindex _ -> "REINDEX";
      case Command.Attach _ -> "ATTACH";
      case Command.Detach _ -> "DETACH";
      case Command.Begin _ -> "BEGIN";
      case Command.Commit _ -> "COMMIT";
      case Command.Rollback _ -> "ROLLBACK";
      case Command.Savepoint _ -> "SAVEPOINT";
      case Command.Release _ -> "RELEASE";
    };
  }
}
