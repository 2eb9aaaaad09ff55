package dev.verdigris.cli;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// A node's database.
@Command(
    name = "db",
    description = "Look into a node's database.",
    subcommands = {
      DbCheckCommand.class,
      DbLockCommand.class,
      DbSampleChangesCommand.class,
      DbVacuumCommand.class
    })
final class DbCommand extends CommandGroup {
  DbCommand() {}

  @Command(
      name = "checkpoint",
      description =
          "Have the running node copy its write-ahead log" + " into the database and empty it.")
  void checkpoint() {
    ask("\"Checkpoint\"");
  }

  @Command(
      name = "conflicts",
      description =
          "Print the rows for which a promise of the schema"
              + " does not hold, as several nodes have written at the same time.")
  void conflicts() {
    ask("\"Conflicts\"");
  }

  @Command(
      name = "digest",
      description = "Print a digest of all replicated rows; equal on nodes that agree.")
  void digest() {
    ask("\"Digest\"");
  }

  @Command(
      name = "schema",
      description =
          "Print what the schema is and where each table comes"
              + " from, whether the files were refused, and what is kept that it does not have.")
  void schema(
      @Option(names = "--sql", description = "Print the tables and indexes as a schema" + " file.")
          boolean asSql) {
    if (asSql) {
      askForText("{\"Schema\":\"Sql\"}");
    } else {
      ask("{\"Schema\":\"State\"}");
    }
  }
}
