package dev.verdigris.cli.support;

import picocli.CommandLine.Option;

/// The option of a command that prints text on a terminal, and JSON into a pipe.
public final class JsonOption {
  @Option(names = "--json", description = "Print JSON (default unless the output is a terminal).")
  private boolean isSet;

  JsonOption() {}

  boolean isSet() {
    return isSet;
  }
}
