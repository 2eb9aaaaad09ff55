package dev.verdigris.cli.devcluster;

import dev.verdigris.cli.nodes.Link;
import dev.verdigris.cli.nodes.LocalCluster;
import dev.verdigris.cli.nodes.Topology;
import dev.verdigris.cli.nodes.Topology.Pair;
import dev.verdigris.node.files.TextFile;
import dev.verdigris.node.files.TextFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Parses a topology file, which has one link per line. `A -> B` means that A joins the cluster
/// through B, and `A -> B 50ms 1%` also sets the link's latency and packet loss. `#` starts a
/// comment.
///
/// `corro-devcluster` reads the same files, but ignores everything after the second name.
public final class TopologyFile {
  private static final String NAME = "([A-Za-z0-9](?:[A-Za-z0-9_-]*[A-Za-z0-9])?)";
  private static final Pattern LINE = Pattern.compile(NAME + " *-> *" + NAME + "(?: +(.+))?");

  private final Map<String, Set<String>> joins = new LinkedHashMap<>();
  private final Map<Pair, Link> links = new HashMap<>();

  private TopologyFile() {}

  /// @param defaultLink the properties of links for which the file specifies none
  /// @throws TopologyException if a line is invalid or there are too many nodes
  public static Topology read(Path file, Link usual) throws TextFileException {
    return parse(TextFile.read(file), file.toString(), usual);
  }

  static Topology parse(String text, String file, Link usual) {
    var read = new TopologyFile();
    int number = 0;
    for (String line : text.lines().toList()) {
      number++;
      // Accept any Unicode whitespace, because lines may be copied from web pages.
      String link = line.replaceFirst("#.*", "").replaceAll("(?U)\\s+", " ").strip();
      if (!link.isEmpty()) {
        read.add(link, file + " line " + number, usual);
      }
    }
    if (read.joins.isEmpty()) {
      throw new TopologyException(file + " defines no nodes; add a line such as A -> B");
    }
    return new Topology(read.joins, read.links, usual);
  }

  private void add(String line, String where, Link usual) {
    Matcher parts = LINE.matcher(line);
    if (!parts.matches()) {
      throw notALink(line, where);
    }
    String node = parts.group(1);
    String through = parts.group(2);
    joins.computeIfAbsent(node, _ -> new LinkedHashSet<>()).add(through);
    joins.computeIfAbsent(through, _ -> new LinkedHashSet<>());
    if (joins.size() > LocalCluster.NODES_MAX) {
      throw new TopologyException(
          where + ": the topology exceeds the limit of " + LocalCluster.NODES_MAX + " nodes");
    }
    if (parts.group(3) != null) {
      Link link = link(parts.group(3), where, usual);
      if (link == null) {
        throw notALink(line, where);
      }
      Link before = links.putIfAbsent(new Pair(node, through), link);
      if (before != null && !before.equals(link)) {
        throw new TopologyException(
            where
                + ": an earlier line specifies different properties for the link between "
                + node
                + " and "
                + through);
      }
    }
  }

  private static @Nullable Link link(String words, String where, Link usual) {
    try {
      return LinkSpecParser.parse(words, usual);
    } catch (IllegalArgumentException tooMuch) {
      throw new TopologyException(where + ": " + tooMuch.getMessage());
    }
  }

  private static TopologyException notALink(String line, String where) {
    return new TopologyException(
        where
            + ": '"
            + line
            + "' is not a valid link. Write A -> B, optionally followed by a latency such as 50ms, a loss rate such as 1% and a # comment. Names may contain letters, digits, - and _");
  }
}
