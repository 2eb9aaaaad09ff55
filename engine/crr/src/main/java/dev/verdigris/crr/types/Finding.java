package dev.verdigris.crr.types;

import java.util.ArrayList;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// A problem found by a database check.
///
/// @param part the area in which it was found
/// @param table the unquoted name of the affected replicated table, or null
/// @param key the affected row's key as SQL literals, truncated to `Findings.KEY_CHARS_MAX`
///     characters, or null
/// @param site the affected actor's ID in hexadecimal (its ordinal if the ID is unknown), or null
/// @param version the affected version of that actor, or null
/// @param message a description of the problem
public record Finding(
    Part part,
    @Nullable String table,
    @Nullable String key,
    @Nullable String site,
    @Nullable Long version,
    String message) {
  /// The areas of a database, in the order in which they are checked. The names appear in the
  /// output.
  public enum Part {
    /// Pages, indexes and constraints, as checked by SQLite.
    FILE,
    /// Table definitions, columns and triggers.
    SCHEMA,
    /// The mapping from site ordinals to actor IDs.
    SITE,
    /// The version vector: heads and gaps.
    BOOK,
    /// The buffered chunks of partial and parked versions.
    BUFFER,
    /// The version logs.
    LOG,
    /// The clock tables.
    CLOCK,
    /// The rows of replicated tables, and their shadow values.
    ROW
  }

  /// Formats the finding as one line.
  @Override
  public String toString() {
    var about = new ArrayList<String>();
    if (table != null) {
      about.add("table \"" + table.replace("\"", "\"\"") + '"');
    }
    if (key != null) {
      about.add("key " + key);
    }
    if (version != null) {
      about.add("version " + version);
    }
    if (site != null) {
      about.add("site " + site);
    }
    String where = about.isEmpty() ? "" : String.join(", ", about) + ": ";
    return part.name().toLowerCase(Locale.ROOT) + ": " + where + message;
  }
}
