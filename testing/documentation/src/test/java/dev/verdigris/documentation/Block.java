package dev.verdigris.documentation;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Commands that a page has readers paste: what is fenced as `sh`.
///
/// @param when what has to be so before they run, which a comment before the fence says, as in
///     `<!-- sh: node stopped -->`
record Block(String page, int line, When when, String commands) {
  enum When {
    /// A node runs, whose tables are those of the documents.
    RUNNING("node running"),
    STOPPED("node stopped"),
    /// They start a node, which runs on until the page ends. One for which no address is given
    /// takes the place of the node that runs, with an empty database.
    NODE("node"),
    /// They go on until somebody ends them.
    ENDLESS("endless"),
    /// They install something, as root, on a host that is given to that: `build/packaging/try`
    /// starts such hosts and runs these.
    HOST("host"),
    HOST_ENDLESS("host endless"),
    /// They run Maven, which cannot be in its own build: `clients/java/try` does.
    MAVEN("maven"),
    /// They need what none of these has, such as an engine for containers, or are themselves
    /// what the project measures and tests with.
    ELSEWHERE("elsewhere");

    private final String words;

    When(String words) {
      this.words = words;
    }

    boolean isOnHost() {
      return this == HOST || this == HOST_ENDLESS;
    }

    /// Whether the commands are good for the machine that runs the tests.
    boolean isHere() {
      return !isOnHost() && this != MAVEN && this != ELSEWHERE;
    }

    private static When of(String words) {
      for (When when : values()) {
        if (when.words.equals(words)) {
          return when;
        }
      }
      throw new IllegalArgumentException("no such condition: " + words);
    }
  }

  private static final Pattern FENCED =
      Pattern.compile("(?ms)(?:^<!-- sh: ([^>]*) -->\\n)?^ *```sh\\n(.*?)^ *```$");

  static List<Block> of(Path root, String page) {
    try {
      String text = Files.readString(root.resolve(page));
      var blocks = new ArrayList<Block>();
      Matcher fenced = FENCED.matcher(text);
      while (fenced.find()) {
        int line = (int) text.substring(0, fenced.start(2)).lines().count() + 1;
        When when = fenced.group(1) == null ? When.RUNNING : When.of(fenced.group(1));
        blocks.add(new Block(page, line, when, fenced.group(2).stripIndent()));
      }
      return blocks;
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  @Override
  public String toString() {
    return page + ":" + line;
  }
}
