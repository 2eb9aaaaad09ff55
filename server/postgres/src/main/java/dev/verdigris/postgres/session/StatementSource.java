package dev.verdigris.postgres.session;

import dev.verdigris.postgres.sql.command.PostgresCommand;

/// The text of a prepared statement and its latest translation, which [Preparer] replaces when the
/// schema or a setting changes. Confined to its session.
final class StatementSource {
  private final String text;
  private PostgresCommand command;
  private long generation;

  /// @param generation the generation of [Preparer]'s caches in which `command` was translated
  StatementSource(String text, PostgresCommand command, long generation) {
    this.text = text;
    this.command = command;
    this.generation = generation;
  }

  String text() {
    return text;
  }

  PostgresCommand command() {
    return command;
  }

  long generation() {
    return generation;
  }

  void update(PostgresCommand translated, long newGeneration) {
    command = translated;
    generation = newGeneration;
  }
}
