package dev.verdigris.fuzz;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Extracts inputs from the repository's tests, examples and manual. It returns more than the valid
/// inputs, because the fuzzer drops those that reach no new code.
final class Examples {
  /// A text block or a string literal. A character literal is matched only to skip it.
  private static final Pattern JAVA_STRING =
      Pattern.compile("(?s)\"\"\"\\n(.*?)\"\"\"|\"((?:[^\"\\\\\\n]++|\\\\.)*+)\"|'\\\\?.'");

  /// A code block or a code span.
  private static final Pattern MARKDOWN_CODE =
      Pattern.compile("(?s)```\\w*\\n(.*?)```|`([^`\\n]+)`");

  /// What separates the cells of a table of test cases.
  private static final Pattern CELL_SEPARATOR = Pattern.compile("\\t| \\| | => ");

  private static final Pattern COMMENT = Pattern.compile("(?m)^#.*\\n");
  private static final Pattern HEX = Pattern.compile("\\b(?:\\p{XDigit}{2})++\\b");

  private Examples() {}

  /// Returns the strings of Java files, the code of Markdown files and the content of other files.
  /// Each is also split into lines and cells.
  static List<String> texts(Path repository, List<String> globs) throws IOException {
    var texts = new LinkedHashSet<String>();
    for (Path file : files(repository, globs)) {
      for (String text : textsIn(file)) {
        texts.add(text);
        text.lines().flatMap(CELL_SEPARATOR::splitAsStream).map(String::strip).forEach(texts::add);
      }
    }
    return List.copyOf(texts);
  }

  /// Returns the bytes that files contain in hexadecimal. A `.hex` file is one sequence of bytes.
  static List<byte[]> bytes(Path repository, List<String> globs) throws IOException {
    var found = new ArrayList<byte[]>();
    for (Path file : files(repository, globs)) {
      String text = COMMENT.matcher(Files.readString(file)).replaceAll("");
      HEX.matcher(file.toString().endsWith(".hex") ? text.replace("\n", "") : text)
          .results()
          .forEach(hex -> found.add(HexFormat.of().parseHex(hex.group())));
    }
    return found;
  }

  private static List<String> textsIn(Path file) throws IOException {
    String content = Files.readString(file);
    if (file.toString().endsWith(".java")) {
      return groups(JAVA_STRING, content).map(Examples::valueOf).toList();
    }
    return file.toString().endsWith(".md")
        ? groups(MARKDOWN_CODE, content).toList()
        : List.of(content);
  }

  /// Returns the value of a Java string. Unicode escapes stay as they are written.
  private static String valueOf(String literal) {
    return literal.stripIndent().replaceAll("\\\\(?:\\\\|(u))", "\\\\\\\\$1").translateEscapes();
  }

  private static Stream<String> groups(Pattern pattern, String text) {
    return pattern
        .matcher(text)
        .results()
        .flatMap(match -> Stream.of(match.group(1), match.group(2)))
        .filter(Objects::nonNull);
  }

  /// @throws IOException if a glob matches nothing, as happens when a file is renamed
  private static List<Path> files(Path repository, List<String> globs) throws IOException {
    var files = new ArrayList<Path>();
    for (String glob : globs) {
      PathMatcher matcher = repository.getFileSystem().getPathMatcher("glob:" + glob);
      Path start = repository.resolve(glob.replaceFirst("/[^/]*[*{].*", ""));
      try (Stream<Path> tree = Files.walk(start)) {
        List<Path> matches =
            tree.filter(file -> matcher.matches(repository.relativize(file))).sorted().toList();
        if (matches.isEmpty()) {
          throw new IOException("no file matches " + glob + "; update the target's examples");
        }
        files.addAll(matches);
      }
    }
    return files;
  }
}
