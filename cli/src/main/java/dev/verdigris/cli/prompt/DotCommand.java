package dev.verdigris.cli.prompt;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// A dot command, which the prompt handles itself. Some take an argument.
enum DotCommand {
  TABLES("[TEXT]", "list the tables, or those whose name contains TEXT"),
  SCHEMA("[TABLE]", "show the definitions of tables, indexes and views"),
  FORMAT("[FORMAT]", "set the output format: table, list, csv, json or ndjson"),
  HELP("", "show this help"),
  QUIT("", "exit (or press Ctrl-D)");

  /// Commands that are also accepted without the dot, because users type them out of habit.
  private static final List<String> WITHOUT_DOT = List.of("help", "exit", "quit");

  final String argument;
  final String description;

  DotCommand(String argument, String description) {
    this.argument = argument;
    this.description = description;
  }

  /// Returns whether `line` is a dot command rather than SQL.
  static boolean isCommand(String line) {
    return line.stripLeading().startsWith(".")
        || WITHOUT_DOT.contains(line.strip().toLowerCase(Locale.ROOT));
  }

  /// Returns whether `entry` asks to quit. `.quit` also works in the middle of a statement, because
  /// a user may not know how to end the statement.
  static boolean isQuit(String entry) {
    String line = entry.strip();
    String last = line.substring(line.lastIndexOf('\n') + 1).strip();
    return last.equals(QUIT.dottedName())
        || isCommand(line) && named(line.split("\\s", 2)[0]) == QUIT;
  }

  /// @param name the name or a prefix of it, with or without the dot
  /// @return the command, or null if none matches
  static @Nullable DotCommand named(String name) {
    String bare = (name.startsWith(".") ? name.substring(1) : name).toUpperCase(Locale.ROOT);
    return bare.equals("EXIT")
        ? QUIT
        : Arrays.stream(values())
            .filter(command -> !bare.isEmpty() && command.name().startsWith(bare))
            .findFirst()
            .orElse(null);
  }

  String dottedName() {
    return "." + name().toLowerCase(Locale.ROOT);
  }
}
