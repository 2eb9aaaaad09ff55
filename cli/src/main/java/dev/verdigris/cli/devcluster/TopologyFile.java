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
  public static Topology read(Path file, Link defaultLink) throws TextFileException {
    return parse(TextFile.read(file), file.toString(), defaultLink);
  }

  static Topology parse(String text, String file, Link defaultLink) {
    var parser = new TopologyFile();
    int number = 0;
    for (String line : text.lines().toList()) {
      number++;
      // Accept any Unicode whitespace, because lines may be copied from web pages.
      String link = line.replaceFirst("#.*", "").replaceAll("(?U)\\s+", " ").strip();
      if (!link.isEmpty()) {
        parser.add(link, file + " line " + number, defaultLink);
      }
    }
    if (parser.joins.isEmpty()) {
      throw new TopologyException(file + " defines no nodes; add a line such as A -> B");
    }
    return new Topology(parser.joins, parser.links, defaultLink);
  }

  private void add(String line, String location, Link defaultLink) {
    Matcher parts = LINE.matcher(line);
    if (!parts.matches()) {
      throw invalidLink(line, location);
    }
    String node = parts.group(1);
    String bootstrapPeer = parts.group(2);
    joins.computeIfAbsent(node, _ -> new LinkedHashSet<>()).add(bootstrapPeer);
    joins.computeIfAbsent(bootstrapPeer, _ -> new LinkedHashSet<>());
    if (joins.size() > LocalCluster.NODES_MAX) {
      throw new TopologyException(
          location + ": the topology exceeds the limit of " + LocalCluster.NODES_MAX + " nodes");
    }
    if (parts.group(3) != null) {
      Link link = link(parts.group(3), location, defaultLink);
      if (link == null) {
        throw invalidLink(line, location);
      }
      Link previous = links.putIfAbsent(new Pair(node, bootstrapPeer), link);
      if (previous != null && !previous.equals(link)) {
        throw new TopologyException(
            location
                + ": an earlier line specifies different properties for the link between "
                + node
                + " and "
                + bootstrapPeer);
      }
    }
  }

  private static @Nullable Link link(String words, String location, Link defaultLink) {
    try {
      return LinkSpecParser.parse(words, defaultLink);
    } catch (IllegalArgumentException outOfRange) {
      throw new TopologyException(location + ": " + outOfRange.getMessage());
    }
  }

  private static TopologyException invalidLink(String line, String location) {
    return new TopologyException(
        location
            + ": '"
            + line
            + "' is not a valid link. Write A -> B, optionally followed by a latency such as 50ms,"
            + " a loss rate such as 1% and a # comment. Names may contain letters, digits, - and"
            + " _");
  }
}
