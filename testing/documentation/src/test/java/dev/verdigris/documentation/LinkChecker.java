package dev.verdigris.documentation;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/// Finds relative Markdown links whose file or heading does not exist. External URLs are not
/// checked, so that the build needs no network.
final class LinkChecker {
  private static final Pattern CODE_BLOCK = Pattern.compile("(?ms)^ *```.*?^ *```$");
  private static final Pattern CODE_SPAN = Pattern.compile("``.+?``|`[^`\\n]+`");
  private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.+)$");
  private static final Pattern URL = Pattern.compile("[a-z]+:.*");

  /// Captures the target of an inline link or an image, or else that of a reference definition.
  private static final Pattern TARGET =
      Pattern.compile("(?m)]\\(([^)\\s]+)\\)|^\\[[^]\\n]{1,200}]: (\\S+)$");

  private LinkChecker() {}

  /// Returns each broken link in the Markdown files under `root`, as `page -> target`.
  static List<String> brokenLinks(Path root) throws IOException {
    var broken = new ArrayList<String>();
    for (Path page : Repository.files(root, ".md")) {
      for (String target : relativeTargets(root.resolve(page))) {
        if (!exists(root.resolve(page), target)) {
          broken.add(page + " -> " + target);
        }
      }
    }
    return broken;
  }

  /// Returns the files to which a page links as a whole.
  static List<Path> linkedFiles(Path page) throws IOException {
    return relativeTargets(page).stream()
        .map(target -> page.resolveSibling(target).normalize())
        .toList();
  }

  private static List<String> relativeTargets(Path page) throws IOException {
    String prose = CODE_SPAN.matcher(withoutCodeBlocks(page)).replaceAll("");
    return TARGET
        .matcher(prose)
        .results()
        .map(link -> link.group(1) != null ? link.group(1) : link.group(2))
        .filter(target -> !URL.matcher(target).matches())
        .toList();
  }

  private static boolean exists(Path page, String target) throws IOException {
    String[] parts = target.split("#", 2);
    Path file = parts[0].isEmpty() ? page : page.resolveSibling(parts[0]);
    return parts.length == 1
        ? Files.exists(file)
        : Files.isRegularFile(file) && anchors(file).contains(parts[1]);
  }

  /// Returns the anchors that GitHub generates for a page's headings. A repeated heading gets the
  /// suffix `-1`, `-2` and so on.
  private static Set<String> anchors(Path page) throws IOException {
    var anchors = new HashSet<String>();
    for (MatchResult heading : HEADING.matcher(withoutCodeBlocks(page)).results().toList()) {
      String slug =
          heading
              .group(1)
              .toLowerCase(Locale.ROOT)
              .replaceAll("[^\\p{L}\\p{N}_ -]", "")
              .replace(' ', '-');
      String anchor = slug;
      for (int suffix = 1; !anchors.add(anchor); suffix++) {
        anchor = slug + "-" + suffix;
      }
    }
    return anchors;
  }

  private static String withoutCodeBlocks(Path page) throws IOException {
    return CODE_BLOCK.matcher(Files.readString(page)).replaceAll("");
  }
}
