package dev.verdigris.cli.db;

import dev.verdigris.cli.support.CliCommand;
import dev.verdigris.cli.support.CommandFailedException;
import dev.verdigris.cli.support.Interruption;
import dev.verdigris.cli.support.ShellWords;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.database.QuiescedDatabase;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// Runs another program while writes to a node's database are blocked.
@Command(
    name = "lock",
    description =
        "Run a program while writes are blocked and the database file contains all committed data.")
final class DbLockCommand extends CliCommand implements Callable<Integer> {
  private static final Duration LOCK_TIMEOUT = Duration.ofSeconds(30);

  @Parameters(
      paramLabel = "CMD",
      arity = "1..*",
      description =
          "The program and its arguments, either as one quoted string, which is split by shell"
              + " rules, or as separate arguments after `--`.")
  private List<String> command = List.of();

  DbLockCommand() {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    Path database = readableDatabase();
    try (Interruption _ = Interruption.install(); // the child receives the signal directly
        QuiescedDatabase _ = QuiescedDatabase.acquire(database, LOCK_TIMEOUT)) {
      return new ProcessBuilder(words()).inheritIO().start().waitFor();
    } catch (SqliteException | IllegalStateException e) {
      throw new CommandFailedException("cannot lock " + database + ": " + e.getMessage());
    }
  }

  private List<String> words() {
    if (command.size() > 1) {
      return command;
    }
    List<String> words;
    try {
      words = ShellWords.split(command.getFirst());
    } catch (IllegalArgumentException e) {
      throw usageError(e.getMessage());
    }
    if (words.isEmpty()) {
      throw usageError("CMD must not be empty");
    }
    return words;
  }
}
