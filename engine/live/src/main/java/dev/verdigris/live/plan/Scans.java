package dev.verdigris.live.plan;

import dev.verdigris.sqlite.Connection;
import dev.verdigris.sqlite.Statement;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Knows which questions SQLite can only answer by reading a whole table. One thread's, that of its
/// connection.
///
/// Sources: sqlite.org/eqp.html.
public final class Scans {
  /// Answers that are kept: queries of one shape ask the same.
  private static final int KEPT_MAX = 1_000;

  /// A table or an index from one end to the other, or an index made for this one question.
  private static final Pattern SCAN =
      Pattern.compile("SCAN (?!CONSTANT)(\\w+)(?! VIRTUAL)\\b.*|SEARCH (\\w+) USING AUTOMATIC .*");

  private final Connection connection;
  private final Map<String, String> found = new HashMap<>();

  public Scans(Connection connection) {
    this.connection = connection;
  }

  /// To be called when the schema has changed: there may be other indexes.
  public void forget() {
    found.clear();
  }

  /// The alias of the table that would be read as a whole; null if there is none.
  @Nullable String scanned(String question) {
    if (found.size() >= KEPT_MAX) {
      found.clear();
    }
    String alias = found.computeIfAbsent(question, this::explain);
    return alias.isEmpty() ? null : alias;
  }

  private String explain(String question) {
    try (Statement step = connection.prepare("EXPLAIN QUERY PLAN " + question)) {
      while (step.step()) {
        Matcher scan = SCAN.matcher(String.valueOf(step.columnText(3)));
        if (scan.matches()) {
          return scan.group(1) == null ? scan.group(2) : scan.group(1);
        }
      }
      return "";
    }
  }
}
