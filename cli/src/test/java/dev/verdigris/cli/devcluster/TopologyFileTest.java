package dev.verdigris.cli.devcluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.cli.nodes.Link;
import dev.verdigris.cli.nodes.Topology;
import dev.verdigris.cli.nodes.Topology.Pair;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TopologyFileTest {
  private static final Link DEFAULT_LINK = new Link(Duration.ofMillis(5), 0.5);

  @TempDir private Path directory;

  private static Topology parse(String text) {
    return TopologyFile.parse(text, "t.txt", DEFAULT_LINK);
  }

  @Test
  void parsesBootstrapPeers() {
    Topology star = parse("A -> B\nA -> C\nC -> B\n");
    assertThat(star.nodes()).containsExactly("A", "B", "C");
    assertThat(star.joins())
        .containsExactlyInAnyOrderEntriesOf(
            Map.of("A", Set.of("B", "C"), "B", Set.of(), "C", Set.of("B")));
    assertThat(star.defaultLink()).isEqualTo(DEFAULT_LINK);
    assertThat(parse("A -> A").nodes()).as("a single node").containsExactly("A");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void acceptsCommentsWhitespaceAndUnicodeEncodings(String charset) throws IOException {
    String text =
        "\ufeff# three nodes\r\n\r\n  node-1 -> node_2  # near\r\n"
            + "\tnode_2->3\u00a0\r\n3   ->  node-1";
    Path file = Files.write(directory.resolve("t"), text.getBytes(Charset.forName(charset)));
    assertThat(TopologyFile.read(file, DEFAULT_LINK).joins())
        .containsExactlyInAnyOrderEntriesOf(
            Map.of("node-1", Set.of("node_2"), "node_2", Set.of("3"), "3", Set.of("node-1")));
  }

  @Test
  void parsesPerLinkLatencyAndLoss() {
    Topology ring = parse("A -> B 50ms 1%\nB -> C 0.5% # lossy\nC -> A 0.2s\nB -> A");
    assertThat(ring.links())
        .containsExactlyInAnyOrderEntriesOf(
            Map.of(
                new Pair("B", "A"), new Link(Duration.ofMillis(50), 0.01),
                new Pair("B", "C"), new Link(Duration.ofMillis(5), 0.005),
                new Pair("A", "C"), new Link(Duration.ofMillis(200), 0.5)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "A > B          | t.txt line 2: 'A > B' is not a valid link. Write A -> B",
        "A              | not a valid link",
        "A -> B -> C    | not a valid link",
        "A --> B        | not a valid link",
        "A.b -> B       | letters, digits, - and _",
        "../x -> B      | not a valid link",
        "A -> B 50      | a latency such as 50ms, a loss rate such as 1%",
        "A -> B 1ms 2ms | not a valid link",
        "A -> B 2s      | a latency of 2s exceeds the limit of 500ms",
        "A -> B 100%    | less than 100%",
        "X -> Y 3ms     | an earlier line specifies different properties for the link between X and"
            + " Y"
      })
  void rejectsInvalidLineWithLocationAndReason(String line, String problem) {
    assertThatThrownBy(() -> parse("Y -> X 1ms\n" + line + "\nC -> D"))
        .isInstanceOf(TopologyException.class)
        .hasMessageStartingWith("t.txt line 2: ")
        .hasMessageContaining(problem);
  }

  @Test
  void rejectsEmptyAndOversizedTopologies() {
    assertThatThrownBy(() -> parse("# nothing\n")).hasMessageContaining("t.txt defines no nodes");
    var many = new StringBuilder();
    for (int i = 0; i < 40; i++) {
      many.append("a").append(i).append(" -> b\n");
    }
    assertThatThrownBy(() -> parse(many.toString()))
        .hasMessageContaining("t.txt line 32: the topology exceeds the limit of 32 nodes");
  }

  @Test
  void rejectsInvalidEncoding() throws IOException {
    Path file =
        Files.write(directory.resolve("t"), "A -> Z\u00fc".getBytes(StandardCharsets.ISO_8859_1));
    assertThatThrownBy(() -> TopologyFile.read(file, DEFAULT_LINK)).hasMessageContaining("UTF-8");
  }
}
