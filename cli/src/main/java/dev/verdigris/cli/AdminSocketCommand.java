package dev.verdigris.cli;

import java.util.concurrent.Callable;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/// Asks a node one thing over its admin socket and prints the answer.
abstract class AdminSocketCommand implements Callable<Integer> {
  private final String question;
  @Spec private CommandSpec spec;

  /// @param question as the admin socket takes it, in JSON
  AdminSocketCommand(String question) {
    this.question = question;
  }

  @Override
  public final Integer call() {
    AdminOutput.ask(spec, question);
    return ExitCode.OK;
  }
}
