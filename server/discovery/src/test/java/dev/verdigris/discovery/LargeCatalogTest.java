package dev.verdigris.discovery;

import static dev.verdigris.discovery.TestNodes.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.component.HealthProblem;
import dev.verdigris.discovery.TestNodes.TestNode;
import dev.verdigris.discovery.catalog.Topic;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// Tests loading in batches, and the memory limit.
@Execution(ExecutionMode.CONCURRENT)
class LargeCatalogTest {
  @TempDir private Path directory;

  private static void insert(TestNode node, String host, String service, int count) {
    node.execute("INSERT OR IGNORE INTO discovery_nodes (name) VALUES ('%s')".formatted(host));
    node.execute(
        """
        WITH RECURSIVE n(i) AS (VALUES (1) UNION ALL SELECT i + 1 FROM n WHERE i < %d)
        INSERT INTO discovery_services (node, id, name) SELECT '%s', '%s-' || i, '%3$s' FROM n
        """
            .formatted(count, host, service));
  }

  @Test
  @Tag("long")
  void largeNodeIsLoadedWithItsChecksFromChangesAndAfterARestart() throws Exception {
    try (var nodes = new TestNodes(directory)) {
      TestNode a = nodes.add("a").start();
      insert(a, "x", "web", 5_500);
      a.execute(
          "INSERT INTO discovery_checks (node, id, service_id, status) VALUES ('x', 'c', 'web-1',"
              + " 'critical'), ('x', 'n', '', 'warning')");
      String[] first = {"x/web-1=critical", "x/web-10=warning"};
      eventually(() -> assertThat(a.instances("web")).hasSize(5_500).startsWith(first));

      a.stop();
      assertThat(a.start().instances("web")).hasSize(5_500).startsWith(first);
    }
  }

  @Test
  @Tag("long")
  void serviceThatDoesNotFitIsOmittedUntilItShrinks() throws Exception {
    try (var nodes = new TestNodes(directory)) {
      TestNode a = nodes.add("a");
      a.catalogBytesMax = 50_000;
      a.start().register("{'name':'flood','port':80}");
      insert(a, "x", "web", 2);
      a.expect("web", "x/web-1=passing", "x/web-2=passing");

      insert(a, "y", "flood", 300);
      expectOmitted(a);
      a.stop();
      expectOmitted(a.start());

      a.execute("DELETE FROM discovery_services WHERE node = 'y' AND id <> 'flood-1'");
      eventually(() -> assertThat(a.registry().problems()).isEmpty());
      assertThat(a.catalog().isComplete(Topic.Listing.ALL)).isTrue();
      assertThat(a.instances("flood")).containsExactly("a/flood=passing", "y/flood-1=passing");
    }
  }

  private static void expectOmitted(TestNode node) {
    eventually(() ->
        assertThat(node.registry().problems())
            .extracting(HealthProblem::reason)
            .singleElement()
            .asString()
            .contains("VERDIGRIS_MEMORY_LIMIT_MIB"));
    assertThat(node.catalog().isComplete(new Topic.OfService("flood"))).isFalse();
    node.expect("flood", "a/flood=passing");
    eventually(() -> assertThat(node.catalog().isComplete(new Topic.OfService("web"))).isTrue());
    node.expect("web", "x/web-1=passing", "x/web-2=passing");
  }
}
