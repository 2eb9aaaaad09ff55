package dev.verdigris.crr.tables;

import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Quotes SQL identifiers and defines the names that are reserved for the engine.
public final class Names {
  public static final String TABLE_PREFIX = "__vg_";
  static final String CLOCK_SUFFIX = "__vg_clock";
  static final String FUNCTION_PREFIX = "vg_";
  static final String CHANGES_VIEW = "crsql_changes";
  static final String SITES_VIEW = "crsql_site_id";

  /// The table maintained by [dev.verdigris.crr.conflicts.Conflicts], which clients may read.
  public static final String CONFLICTS = "verdigris_conflicts";

  /// The table of the writes that concurrent changes have discarded, which clients may read.
  public static final String DISCARDED = "verdigris_discarded_writes";

  /// The function that is true while a client of this node writes; see [RaiseGuards].
  public static final String IS_LOCAL = "vg_is_local";

  // The suffix of the functions that triggers call first. A program that writes to the file
  // directly lacks these functions, and SQLite's error quotes the missing name, so the name itself
  // explains what to do. It is stored in trigger definitions and must not change.
  private static final String USAGE_HINT =
      " through the node (verdigris exec, or HTTP), not into its file";
  private static final String USAGE_HINT_LOWERCASE = lowerAscii(USAGE_HINT);
  public static final String INSERTED = "INSERT" + USAGE_HINT;
  public static final String CHANGED = "UPDATE" + USAGE_HINT;
  public static final String REKEYED = "UPDATE a key" + USAGE_HINT;
  public static final String DELETED = "DELETE" + USAGE_HINT;
  public static final String DELETE_GUARD = "DELETE only" + USAGE_HINT;

  private static final List<String> TRIGGER_SUFFIXES =
      List.of("__vg_insert", "__vg_update", "__vg_rekey", "__vg_delete");

  private static final String DELETE_GUARD_SUFFIX = "__vg_keep";
  private static final String KEY_RECORDER_PREFIX = TABLE_PREFIX + "release_";

  private Names() {}

  /// Quotes an arbitrary name as an SQL identifier.
  public static String quoted(String name) {
    return '"' + name.replace("\"", "\"\"") + '"';
  }

  /// Quotes names and separates them with commas.
  public static String quotedList(Collection<String> names) {
    return names.stream().map(Names::quoted).collect(Collectors.joining(", "));
  }

  public static String literal(String text) {
    return '\'' + text.replace("'", "''") + '\'';
  }

  static String clockOf(String table) {
    return table + CLOCK_SUFFIX;
  }

  /// Returns the clock table name of an absent table. It uses the ID because two absent tables can
  /// share a name if their keys differ in length.
  public static String clockOfAbsent(int table) {
    return TABLE_PREFIX + "clock_" + table;
  }

  /// Returns the name of the trigger that stops user triggers from deleting rows while remote
  /// changes are merged. It exists only if the database has user triggers.
  public static String deleteGuardOf(String table) {
    return table + DELETE_GUARD_SUFFIX;
  }

  /// Returns whether the trigger is a [delete guard][#deleteGuardOf].
  public static boolean isDeleteGuard(String trigger) {
    return trigger.endsWith(DELETE_GUARD_SUFFIX);
  }

  /// Returns the name of a temporary trigger that records the keys that rows give up, also while
  /// remote changes are merged.
  public static String keyRecorder(String suffix) {
    return KEY_RECORDER_PREFIX + suffix;
  }

  public static boolean isKeyRecorder(String trigger) {
    return trigger.startsWith(KEY_RECORDER_PREFIX);
  }

  public static List<String> triggersOf(String table) {
    return TRIGGER_SUFFIXES.stream().map(suffix -> table + suffix).toList();
  }

  /// Returns whether the name of a table, view, index or trigger is reserved for the engine. As in
  /// SQLite, the comparison is case-insensitive for ASCII letters.
  public static boolean isInternal(String name) {
    String lower = lowerAscii(name);
    return lower.contains(TABLE_PREFIX)
        || lower.startsWith("crsql_")
        || lower.startsWith("__corro_")
        || lower.equals(CONFLICTS)
        || lower.equals(DISCARDED);
  }

  /// Returns false if no substring of `sql` is an [internal name][#isInternal]. It does not
  /// allocate.
  public static boolean mayContainInternal(String sql) {
    for (int at = sql.indexOf('_'); at >= 0; at = sql.indexOf('_', at + 1)) {
      if (sql.startsWith("__", at)
          || matchesAt(sql, at, "crsql_")
          || matchesAt(sql, at, CONFLICTS)
          || matchesAt(sql, at, DISCARDED)) {
        return true;
      }
    }
    return false;
  }

  /// Returns whether `sql` contains `name` with its first underscore at the offset `underscore`.
  private static boolean matchesAt(String sql, int underscore, String name) {
    return sql.regionMatches(true, underscore - name.indexOf('_'), name, 0, name.length());
  }

  /// Returns whether the name belongs to a trigger or other object that maintains clocks. This
  /// covers every internal object except the views.
  public static boolean maintainsClocks(String name) {
    return lowerAscii(name).contains(TABLE_PREFIX);
  }

  /// Returns whether an SQL function is reserved for the engine's triggers and views.
  public static boolean isInternalFunction(@Nullable String name) {
    if (name == null) {
      return false;
    }
    String lower = lowerAscii(name); // usually already lowercase
    return lower.startsWith(FUNCTION_PREFIX) || lower.endsWith(USAGE_HINT_LOWERCASE);
  }

  /// Converts ASCII letters to lowercase. This runs several times per column reference, so it does
  /// not allocate for the usual all-lowercase name.
  public static String lowerAscii(String name) {
    for (int i = 0; i < name.length(); i++) {
      if (isUppercase(name.charAt(i))) {
        var lower = new StringBuilder(name);
        for (int at = i; at < name.length(); at++) {
          char c = name.charAt(at);
          lower.setCharAt(at, isUppercase(c) ? (char) (c + 'a' - 'A') : c);
        }
        return lower.toString();
      }
    }
    return name;
  }

  private static boolean isUppercase(char c) {
    return c >= 'A' && c <= 'Z';
  }
}
