package dev.verdigris.crr.check;

import dev.verdigris.crr.types.Finding;
import dev.verdigris.model.SqlValue;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Collects the findings of a check. Beyond a limit, it only counts them.
final class Findings {
  /// The maximum number of findings retained. One corrupt page can affect a million rows.
  static final int SHOWN_MAX = 100;

  /// The maximum length of a formatted key.
  static final int KEY_CHARS_MAX = 200;

  private final List<Finding> shown = new ArrayList<>();
  private long notShown;

  List<Finding> shown() {
    return shown;
  }

  long notShown() {
    return notShown;
  }

  /// Adds a finding about the database as a whole.
  void add(Finding.Part part, String message) {
    add(new Finding(part, null, null, null, null, message));
  }

  void addForTable(Finding.Part part, String table, String message) {
    add(new Finding(part, table, null, null, null, message));
  }

  void addForSite(Finding.Part part, String site, @Nullable Long version, String message) {
    add(new Finding(part, null, null, site, version, message));
  }

  void addForRow(Finding.Part part, String table, List<SqlValue> key, String message) {
    add(new Finding(part, table, formatKey(key), null, null, message));
  }

  void addForWrite(
      Finding.Part part,
      String table,
      List<SqlValue> key,
      String site,
      long version,
      String message) {
    add(new Finding(part, table, formatKey(key), site, version, message));
  }

  private void add(Finding finding) {
    if (shown.size() < SHOWN_MAX) {
      shown.add(finding);
    } else {
      notShown++;
    }
  }

  static String formatKey(List<SqlValue> key) {
    String text = key.stream().map(SqlValue::toString).collect(Collectors.joining(", ", "(", ")"));
    return text.length() <= KEY_CHARS_MAX ? text : text.substring(0, KEY_CHARS_MAX) + "…";
  }
}
