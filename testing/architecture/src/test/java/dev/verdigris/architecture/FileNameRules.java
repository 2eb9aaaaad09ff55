package dev.verdigris.architecture;

import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/// Checks that file names are valid on every operating system, so that a clone works everywhere.
final class FileNameRules {
  private static final Pattern INVALID_ON_WINDOWS =
      Pattern.compile(
          "(?i)(?:.*/)?(?:[^/]*[<>:\"\\\\|?*\\p{Cntrl}][^/]*|[^/]*[. ]"
              + "|(?:con|prn|aux|nul|com\\d|lpt\\d)(?:\\.[^/]*)?)(?:/.*)?");

  private FileNameRules() {}

  /// @param files paths relative to the repository root, separated by `/`
  static List<Finding> check(List<String> files) {
    return files.stream()
        .filter(file -> INVALID_ON_WINDOWS.matcher(file.toLowerCase(Locale.ROOT)).matches())
        .map(file ->
            new Finding(
                file,
                1,
                "Windows does not allow this file name; if a test created the file, fix the"
                    + " test."))
        .toList();
  }
}
