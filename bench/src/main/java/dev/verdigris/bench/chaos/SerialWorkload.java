package dev.verdigris.bench.chaos;

import java.util.List;
import java.util.Random;

/// Generates transactions that look like constraint violations to a node that receives them out of
/// order, or without their overwritten cells. No statement fails, whatever rows the tables have.
final class SerialWorkload {
  static final List<String> TABLES =
      List.of(
          "project (id INTEGER PRIMARY KEY, code TEXT UNIQUE ON CONFLICT REPLACE)",
          "task (id INTEGER PRIMARY KEY, project INTEGER REFERENCES project ON DELETE CASCADE,"
              + " sponsor INTEGER REFERENCES project ON DELETE SET NULL,"
              + " slug TEXT UNIQUE ON CONFLICT IGNORE, title TEXT UNIQUE)");

  static final List<String> QUERIES =
      List.of("SELECT id, code FROM project", "SELECT id, project, sponsor, slug, title FROM task");

  private static final int PROJECTS = 6;

  /// An update of this many rows has several chunks, so a small transaction can overtake it.
  private static final int BATCH_TASKS = 1_000;

  private static final int BATCHES = 2;

  private final Random random;
  private int labels;

  /// The project that has the tasks.
  private int current;

  SerialWorkload(long seed) {
    this.random = new Random(seed);
  }

  /// Returns transactions that should follow each other without a pause.
  List<List<String>> next() {
    int project = current;
    int other = (project + 1 + random.nextInt(PROJECTS - 1)) % PROJECTS;
    String move = "UPDATE task SET project = %d WHERE project = %d".formatted(other, project);
    String delete = "DELETE FROM project WHERE id = " + project;
    current = other;
    return switch (labels == 0 ? 0 : random.nextInt(12)) {
      case 0, 1, 2 ->
          List.of(List.of(create(project), create(other), move, addTasks(other, project)));
      case 3, 4, 5 -> List.of(List.of(create(other), move), List.of(delete));
      case 6, 7 -> List.of(List.of(create(other), move, delete));
      case 8, 9 -> passOn("project", "code", project, create(other), move);
      case 10 -> passOn("task", "slug", BATCH_TASKS * random.nextInt(BATCHES), create(other), move);
      default ->
          List.of(
              List.of("DELETE FROM task WHERE id % 50 = " + project),
              List.of(create(other), move + " AND id % 10 > 0", delete));
    };
  }

  private String create(int project) {
    return "INSERT OR IGNORE INTO project (id, code) VALUES (%d, 'p%d')"
        .formatted(project, labels++);
  }

  /// Reuses deleted keys. A row that was lost gets a new title, so it still differs.
  private String addTasks(int project, int sponsor) {
    int first = BATCH_TASKS * random.nextInt(BATCHES);
    return """
    WITH RECURSIVE n(i) AS (SELECT %d UNION ALL SELECT i + 1 FROM n WHERE i < %d)
    INSERT OR IGNORE INTO task (id, project, sponsor, slug, title)
    SELECT i, %d, %d, 's' || i, 't%d-' || i FROM n
    """
        .formatted(first, first + BATCH_TASKS - 1, project, sponsor, labels++);
  }

  /// Frees a unique value in a large transaction, and gives it to a row in a small one.
  private List<List<String>> passOn(
      String table, String column, int id, String create, String move) {
    String free = "UPDATE %s SET %s = 'f%d' WHERE %2$s = 'main'".formatted(table, column, labels++);
    String take = "UPDATE %s SET %s = 'main' WHERE id = %d".formatted(table, column, id);
    return List.of(List.of(create, move, free), List.of(take));
  }
}
