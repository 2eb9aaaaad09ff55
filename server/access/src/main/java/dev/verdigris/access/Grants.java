package dev.verdigris.access;

import java.util.List;
import java.util.stream.Stream;

/// The tables to which a user is limited, within the permissions of their role.
///
/// A pattern is a table name, or a prefix followed by `*`. As in SQLite, ASCII letters are
/// case-insensitive. Grants refer to names, so they do not follow a table that is renamed.
///
/// @param read the patterns of the tables that may be read
/// @param write the patterns of the tables that may be read and written
public record Grants(List<String> read, List<String> write) {
  /// @throws IllegalArgumentException if a pattern is invalid
  public Grants {
    read = List.copyOf(read);
    write = List.copyOf(write);
    Stream.concat(read.stream(), write.stream()).forEach(Grants::checkPattern);
  }

  private static void checkPattern(String pattern) {
    int star = pattern.indexOf('*');
    if (pattern.isEmpty() || star >= 0 && star != pattern.length() - 1) {
      throw new IllegalArgumentException(
          "'" + pattern + "' is neither a table name nor a prefix followed by *");
    }
  }

  /// @throws IllegalArgumentException if the grants contradict `role`
  public void checkRole(Role role) {
    if (role == Role.ADMIN) {
      throw new IllegalArgumentException(
          "an admin can change the schema and cannot be limited to tables; use the role write");
    }
    if (role == Role.READ && !write.isEmpty()) {
      throw new IllegalArgumentException("a grant to write needs the role write");
    }
  }

  public boolean mayRead(String table) {
    return matchesAny(read, table) || mayWrite(table);
  }

  public boolean mayWrite(String table) {
    return matchesAny(write, table);
  }

  private static boolean matchesAny(List<String> patterns, String table) {
    for (String pattern : patterns) {
      boolean isPrefix = pattern.endsWith("*");
      int length = pattern.length() - (isPrefix ? 1 : 0);
      if ((isPrefix ? table.length() >= length : table.length() == length)
          && startsAlike(pattern, table, length)) {
        return true;
      }
    }
    return false;
  }

  /// `String.regionMatches` would also equate other letters, which are distinct in table names.
  private static boolean startsAlike(String a, String b, int length) {
    for (int i = 0; i < length; i++) {
      if (lowerAscii(a.charAt(i)) != lowerAscii(b.charAt(i))) {
        return false;
      }
    }
    return true;
  }

  private static int lowerAscii(char c) {
    return c >= 'A' && c <= 'Z' ? c + ('a' - 'A') : c;
  }
}
