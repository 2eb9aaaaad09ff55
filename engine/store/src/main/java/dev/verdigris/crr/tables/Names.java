package dev.verdigris.crr.tables;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// Names in SQL: how they are quoted, and which are ours.
public final class Names {
  public static final String TABLE_PREFIX = "__vg_";
  static final String CLOCK_SUFFIX = "__vg_clock";
  static final String FUNCTION_PREFIX = "vg_";
  static final String CHANGES_VIEW = "crsql_changes";
  static final String SITES_VIEW = "crsql_site_id";

  /// The table of [dev.verdigris.crr.conflicts.Conflicts], which clients may read.
  public static final String CONFLICTS = "verdigris_conflicts";

  // What triggers call first. A program that writes into the file itself has no such function,
  // and SQLite tells it the name: so the name says what to do.
  private static final String THE_WAY =
      " through the node (verdigris exec, or HTTP), not into its file";
  private static final String THE_WAY_IN_SMALL = lowerAscii(THE_WAY);
  public static final String INSERTED = "INSERT" + THE_WAY;
  public static final String CHANGED = "UPDATE" + THE_WAY;
  public static final String REKEYED = "UPDATE a key" + THE_WAY;
  public static final String DELETED = "DELETE" + THE_WAY;
  public static final String KEPT = "DELETE only" + THE_WAY;

  private static final List<String> TRIGGER_SUFFIXES =
      List.of("__vg_insert", "__vg_update", "__vg_rekey", "__vg_delete");

  private static final String KEEPER_SUFFIX = "__vg_keep";

  private Names() {}

  /// A name as an identifier, whatever is in it.
  public static String quoted(String name) {
    return '"' + name.replace("\"", "\"\"") + '"';
  }

  public static String literal(String text) {
    return '\'' + text.replace("'", "''") + '\'';
  }

  static String clockOf(String table) {
    return table + CLOCK_SUFFIX;
  }

  /// Two tables of one name may be absent, with keys of different length.
  public static String clockOfAbsent(int table) {
    return TABLE_PREFIX + "clock_" + table;
  }

  /// The trigger that has rows stay which triggers of others delete while a peer's writes are
  /// merged; there only if the database has triggers of others.
  public static String keeperOf(String table) {
    return table + KEEPER_SUFFIX;
  }

  /// Whether a trigger is a [keeper][#keeperOf].
  public static boolean isKeeper(String trigger) {
    return trigger.endsWith(KEEPER_SUFFIX);
  }

  public static List<String> triggersOf(String table) {
    return TRIGGER_SUFFIXES.stream().map(suffix -> table + suffix).toList();
  }

  /// Whether a table, view, index or trigger of that name is the engine's. SQLite's own rule for
  /// equal names: letters of ASCII differ in nothing by their case.
  public static boolean isInternal(String name) {
    String lower = lowerAscii(name);
    return lower.contains(TABLE_PREFIX)
        || lower.startsWith("crsql_")
        || lower.startsWith("__corro_")
        || lower.equals(CONFLICTS);
  }

  /// Whether a trigger, or what else reads clocks to keep them, is the engine's: all that is
  /// internal but the views.
  public static boolean keepsClocks(String name) {
    return lowerAscii(name).contains(TABLE_PREFIX);
  }

  /// Whether a function of SQL is for triggers and views of ours alone.
  public static boolean isInternalFunction(@Nullable String name) {
    if (name == null) {
      return false;
    }
    String lower = lowerAscii(name); // as SQLite has a function's name, mostly
    return lower.startsWith(FUNCTION_PREFIX) || lower.endsWith(THE_WAY_IN_SMALL);
  }

  /// Asked several times for each column that a statement names, mostly of small letters.
  public static String lowerAscii(String name) {
    for (int i = 0; i < name.length(); i++) {
      if (isCapital(name.charAt(i))) {
        var lower = new StringBuilder(name);
        for (int at = i; at < name.length(); at++) {
          char c = name.charAt(at);
          lower.setCharAt(at, isCapital(c) ? (char) (c + 'a' - 'A') : c);
        }
        return lower.toString();
      }
    }
    return name;
  }

  private static boolean isCapital(char c) {
    return c >= 'A' && c <= 'Z';
  }
}
