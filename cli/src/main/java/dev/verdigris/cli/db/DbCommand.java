package dev.verdigris.cli.db;

import dev.verdigris.admin.BasicCommand;
import dev.verdigris.cli.support.CommandGroup;
import dev.verdigris.cli.support.ListColumn;
import dev.verdigris.cli.support.ListFormat;
import java.util.ArrayList;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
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
    var columns =
        new ArrayList<>(
            ListColumn.fields("since", "kind", "table_name", "key", "columns", "value"));
    columns.add(new ListColumn("cause", DbCommand::causeOf));
    sendAndPrintList(
        BasicCommand.CONFLICTS,
        format,
        columns,
        "no row is in conflict, and no write was discarded");
  }

  /// Returns what has discarded a write, or the other row of a conflict.
  private static String causeOf(Map<?, ?> conflict) {
    return Stream.of("cause", "winner_value", "other_table", "other_key")
        .flatMap(field -> Stream.ofNullable(conflict.get(field)))
        .map(String::valueOf)
        .collect(Collectors.joining(": "));
  }

  @Command(
      name = "digest",
      description =
          "Print a digest of all replicated rows. Nodes that have converged have the same digest.")
  void digest() {
    send(BasicCommand.DIGEST);
  }

  @Command(
      name = "schema",
      description =
          "Show the schema, the source of each table, any error in the schema files, and replicated"
              + " data stored for unknown tables and columns.")
  void schema(
      @Option(names = "--sql", description = "Print the tables and indexes as a schema" + " file.")
          boolean asSql) {
    if (asSql) {
      sendAndPrintText(BasicCommand.SCHEMA_SQL);
    } else {
      send(BasicCommand.SCHEMA_STATE);
    }
  }
}
