package dev.verdigris.cli.db;

import dev.verdigris.cli.support.CommandFailedException;
import dev.verdigris.cli.support.DatabaseFile;
import dev.verdigris.cli.support.GlobalOptions;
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
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// Runs another program while writes to a node's database are blocked.
@Command(
    name = "lock",
    description =
        "Run a program while writes are blocked and the database file contains all committed data.")
final class DbLockCommand implements Callable<Integer> {
  private static final Duration LOCK_TIMEOUT = Duration.ofSeconds(30);

  @Parameters(
      paramLabel = "CMD",
      arity = "1..*",
      description =
          "The program and its arguments, either as one quoted string, which is split by shell"
              + " rules, or as separate arguments after `--`.")
  private List<String> command = List.of();

  @Spec private CommandSpec spec;

  DbLockCommand() {}

  @Override
  public Integer call() throws IOException, InterruptedException {
    Path database = GlobalOptions.of(spec).target().database();
    DatabaseFile.requireReadable(database, "--db-path");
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
      throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()));
    }
    if (words.isEmpty()) {
      throw new ParameterException(spec.commandLine(), "CMD must not be empty");
    }
    return words;
  }
}
