package dev.verdigris.cli.support;

import java.util.regex.Pattern;

/// Recognizes the failures that `sudo` would avoid.
public final class Privileges {
  /// How files and the admin socket report a missing permission. The API's grants use other words.
  private static final Pattern DENIED =
      Pattern.compile(
          "\\(permission denied\\)|: [Pp]ermission denied(;|$)|and root may use the admin socket",
          Pattern.MULTILINE);

  private Privileges() {}

  public static boolean isRoot() {
    return "root".equals(System.getProperty("user.name"));
  }

  /// Returns whether an error message reports a file or socket that root could use, but this user cannot.
  public static boolean needsRoot(String message) {
    return !isRoot() && DENIED.matcher(message).find();
  }
}
