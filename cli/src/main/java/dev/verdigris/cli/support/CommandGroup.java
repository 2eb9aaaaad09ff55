package dev.verdigris.cli.support;

/// Base class for a command that only groups subcommands.
public abstract class CommandGroup extends CliCommand implements Runnable {
  /// Reports a usage error, because no subcommand was given.
  @Override
  public final void run() {
    throw usageError("Missing subcommand");
  }
}
