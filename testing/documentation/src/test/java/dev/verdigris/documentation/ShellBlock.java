package dev.verdigris.documentation;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A code block of a Markdown page that is fenced as `sh`, which readers are meant to paste.
///
/// @param page the page, relative to the repository root
/// @param kind how the block is tested, set by a comment such as `<!-- sh: node stopped -->` on
///     the line before the fence
record ShellBlock(Path page, int line, Kind kind, String commands) {
  enum Kind {
    /// The default: runs to completion against a development node.
    NODE_RUNNING("node running"),
    /// Runs to completion after the node has been stopped.
    NODE_STOPPED("node stopped"),
    /// Starts a node. Without `--api-addr`, it replaces the default node with an empty one. With
    /// it, the node runs until the end of the page.
    STARTS_NODE("node"),
    /// Runs until it is interrupted.
    ENDLESS("endless"),
    /// Part of the quick start's HTTP example, which [ExamplesTest] runs.
    EXAMPLE("example"),
    /// Modifies a host as root. `build/packaging/try` runs it in a disposable system.
    HOST("host"),
    /// Like [#HOST], but runs until it is interrupted.
    HOST_ENDLESS("host endless"),
    /// Runs Maven, which cannot be nested in a Maven build. `clients/java/try` runs it.
    MAVEN("maven"),
    /// Only checked for syntax, because it needs other software, such as a container engine, or
    /// because it is itself a build, test or benchmark command.
    ELSEWHERE("elsewhere");

    private final String marker;

    Kind(String marker) {
      this.marker = marker;
    }

    boolean runsOnHost() {
      return this == HOST || this == HOST_ENDLESS;
    }

    boolean runsInSandbox() {
      return switch (this) {
        case NODE_RUNNING, NODE_STOPPED, STARTS_NODE, ENDLESS -> true;
        case EXAMPLE, HOST, HOST_ENDLESS, MAVEN, ELSEWHERE -> false;
      };
    }

    private static Kind of(String marker) {
      for (Kind kind : values()) {
        if (kind.marker.equals(marker)) {
          return kind;
        }
      }
      throw new IllegalArgumentException("unknown shell block marker: " + marker);
    }
  }

  private static final Pattern FENCED =
      Pattern.compile("(?ms)(?:^ *<!-- sh: ([^>]*) -->\\n)?^ *```sh\\n(.*?)^ *```$");

  /// Returns the blocks of a page, in order.
  static List<ShellBlock> parse(Path page) throws IOException {
    String text = Files.readString(Repository.ROOT.resolve(page));
    var blocks = new ArrayList<ShellBlock>();
    Matcher fenced = FENCED.matcher(text);
    while (fenced.find()) {
      int line = (int) text.substring(0, fenced.start(2)).lines().count() + 1;
      Kind kind = fenced.group(1) == null ? Kind.NODE_RUNNING : Kind.of(fenced.group(1));
      blocks.add(new ShellBlock(page, line, kind, fenced.group(2).stripIndent()));
    }
    return blocks;
  }

  @Override
  public String toString() {
    return page + ":" + line;
  }
}
