package dev.verdigris.architecture;

import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/// Names of files, so that a clone works on every system.
final class FileNameRules {
  private static final Pattern REFUSED_BY_WINDOWS =
      Pattern.compile(
          "(?i)(?:.*/)?(?:[^/]*[<>:\"\\\\|?*\\p{Cntrl}][^/]*|[^/]*[. ]"
              + "|(?:con|prn|aux|nul|com\\d|lpt\\d)(?:\\.[^/]*)?)(?:/.*)?");

  private FileNameRules() {}

  /// @param files relative to the root, with `/` between folders
  static List<Finding> check(List<String> files) {
    return files.stream()
        .filter(file -> REFUSED_BY_WINDOWS.matcher(file.toLowerCase(Locale.ROOT)).matches())
        .map(
            file ->
                new Finding(
                    file,
                    1,
                    "Windows cannot have a file of that name; if a"
                        + " test has left it there, mend the test."))
        .toList();
  }
}
