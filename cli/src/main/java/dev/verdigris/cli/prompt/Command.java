package dev.verdigris.cli.prompt;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// What the prompt does itself: `.name`, with an argument for some.
enum Command {
  TABLES("[PART]", "the tables, or those with PART in their name"),
  SCHEMA("[TABLE]", "how tables, indexes and views are defined"),
  FORMAT("[FORMAT]", "how rows are printed: table, list, csv, json or ndjson"),
  HELP("", "this"),
  QUIT("", "leave; so does Ctrl-D");

  /// What people type from habit.
  private static final List<String> WITHOUT_DOT = List.of("help", "exit", "quit");

  final String argument;
  final String does;

  Command(String argument, String does) {
    this.argument = argument;
    this.does = does;
  }

  /// Whether `line` is for the prompt, and not SQL.
  static boolean isCommand(String line) {
    return line.stripLeading().startsWith(".")
        || WITHOUT_DOT.contains(line.strip().toLowerCase(Locale.ROOT));
  }

  /// Whether somebody leaves: also in the middle of a statement, of which they may not know how
  /// to end it.
  static boolean isQuit(String entry) {
    String line = entry.strip();
    String last = line.substring(line.lastIndexOf('\n') + 1).strip();
    return last.equals(QUIT.spelled()) || isCommand(line) && named(line.split("\\s", 2)[0]) == QUIT;
  }

  /// @param name with or without the dot; a beginning will do
  /// @return null if there is none
  static @Nullable Command named(String name) {
    String bare = (name.startsWith(".") ? name.substring(1) : name).toUpperCase(Locale.ROOT);
    return bare.equals("EXIT")
        ? QUIT
        : Arrays.stream(values())
            .filter(command -> !bare.isEmpty() && command.name().startsWith(bare))
            .findFirst()
            .orElse(null);
  }

  String spelled() {
    return "." + name().toLowerCase(Locale.ROOT);
  }
}
