package dev.verdigris.cli.db;

import dev.verdigris.admin.BasicCommand;
import dev.verdigris.admin.ConflictReply;
import dev.verdigris.cli.support.CommandGroup;
import dev.verdigris.cli.support.JsonOption;
import dev.verdigris.cli.support.ListColumn;
import dev.verdigris.cli.support.ListFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The `db` command, which inspects and maintains a node's database.
@Command(
    name = "db",
    description = "Inspect and maintain a node's database.",
    subcommands = {
      DbAcceptNewCaCommand.class,
      DbApplyActionsCommand.class,
      DbBlameCommand.class,
      DbCheckCommand.class,
      DbLockCommand.class,
      DbRecoverCommand.class,
      DbSampleChangesCommand.class,
      DbVacuumCommand.class
    })
public final class DbCommand extends CommandGroup {
  DbCommand() {}

  @Command(
      name = "checkpoint",
      description =
          "Copy the running node's write-ahead log into the database file and truncate the log.")
  void checkpoint() {
    send(BasicCommand.CHECKPOINT);
  }

  @Command(
      name = "conflicts",
      description =
          "List the rows that violate a schema constraint, and the writes that were discarded,"
              + " because of concurrent writes on several nodes.")
  void conflicts(@Mixin ListFormat format) {
    List<ListColumn<ConflictReply>> columns =
        List.of(
            new ListColumn<>("since", ConflictReply::since),
            new ListColumn<>("kind", ConflictReply::kind),
            new ListColumn<>("table_name", ConflictReply::table),
            new ListColumn<>("key", ConflictReply::key),
            new ListColumn<>("columns", ConflictReply::columns),
            new ListColumn<>("value", ConflictReply::value),
            new ListColumn<>("cause", DbCommand::causeOf));
    sendAndPrintList(
        BasicCommand.CONFLICTS,
        ConflictReply::fromJson,
        format,
        columns,
        "no row is in conflict, and no write was discarded");
  }

  /// Returns what has discarded a write, or the other row of a conflict.
  private static String causeOf(ConflictReply conflict) {
    return switch (conflict) {
      case ConflictReply.Discarded write -> withValue(write.cause(), write.winnerValue());
      case ConflictReply.Violation row -> withValue(row.otherTable(), row.otherKey());
    };
  }

  private static String withValue(String text, @Nullable Object value) {
    return value == null ? text : text + ": " + value;
  }

  @Command(
      name = "digest",
      description =
          "Print a digest of all replicated rows. Nodes that have converged have the same digest.")
  void digest(@Mixin JsonOption json) {
    send(BasicCommand.DIGEST, json);
  }

  @Command(
      name = "schema",
      description =
          "Show the schema, the source of each table, any error in the schema files, and replicated"
              + " data stored for unknown tables and columns.")
  void schema(
      @Option(names = "--sql", description = "Print the tables and indexes as a schema" + " file.")
          boolean asSql,
      @Mixin JsonOption json) {
    if (asSql) {
      sendAndPrintText(BasicCommand.SCHEMA_SQL);
    } else {
      send(BasicCommand.SCHEMA_STATE, json);
    }
  }
}
