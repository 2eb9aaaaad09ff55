package dev.verdigris.discovery.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.Instance;
import dev.verdigris.discovery.model.Node;
import dev.verdigris.discovery.model.NodeLiveness;
import dev.verdigris.discovery.model.Service;
import dev.verdigris.discovery.model.Status;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MemoryCatalogTest {
  private final MemoryCatalog catalog = new MemoryCatalog(Node.of("a", "10.0.0.1"));

  @BeforeEach
  void addInstances() {
    catalog.edit(
        edit ->
            edit.putNode(catalog.localNode())
                .putService("a", Service.of("1", "Web", "10.0.0.9", 80))
                .putService("a", Service.of("2", "db", "", 5432)));
    catalog.markReady();
  }

  @Test
  void indexesSurviveFourteenDigitsAndExceedThoseOfEarlierReleases() {
    long previous = System.currentTimeMillis() * 1000 - 1;
    for (int i = 0; i < 100; i++) {
      long index = catalog.nextIndex();
      assertThat(index).isGreaterThan(previous);
      assertThat((long) Double.parseDouble(String.format(Locale.ROOT, "%.14g", (double) index)))
          .isEqualTo(index);
      previous = index;
    }
  }

  @Test
  void statusChangeMovesOnlyTheTopicsThatShowIt() {
    List<Topic> topics =
        List.of(
            new Topic.OfService("WEB"),
            new Topic.OfNode("A"),
            Topic.Listing.ALL,
            new Topic.OfService("db"),
            new Topic.OfService("unknown"),
            Topic.Listing.SERVICES,
            Topic.Listing.NODES);
    var woken = new ArrayList<Topic>();
    topics.forEach(topic -> catalog.watch(topic, () -> woken.add(topic)));
    catalog.watch(Topic.Listing.ALL, () -> woken.add(Topic.Listing.NODES)).close();
    long before = catalog.lastIndex();

    catalog.edit(edit -> edit.putCheck("a", Check.of("c", "1", Status.WARNING)));
    catalog.edit(edit -> edit.putCheck("a", Check.of("c", "1", Status.WARNING)));

    assertThat(woken).containsExactlyInAnyOrderElementsOf(topics.subList(0, 3));
    assertThat(topics)
        .filteredOn(topic -> catalog.index(topic) > before)
        .isEqualTo(topics.subList(0, 3));
  }

  @Test
  void removingTheLastInstanceRaisesTheIndexAndFreesItsAddress() {
    long before = catalog.service("web").index();
    assertThat(catalog.serviceNamesAt(InetAddress.ofLiteral("10.0.0.9"))).containsExactly("Web");

    catalog.edit(edit -> edit.removeService("a", "1"));

    assertThat(catalog.service("web").index()).isGreaterThan(before).isLessThan(1L << 53);
    assertThat(catalog.serviceNamesAt(InetAddress.ofLiteral("10.0.0.9"))).isEmpty();
  }

  @Test
  void failOpenServiceReturnsCriticalInstancesExceptThoseInMaintenance() {
    catalog.edit(
        edit ->
            edit.putService(
                    "a", Service.of("3", "web", "", 81).withMeta(Map.of("fail_open", "true")))
                .putCheck(
                    "a", Check.of(Check.SERVICE_MAINTENANCE_PREFIX + "1", "1", Status.CRITICAL))
                .setLiveness("a", NodeLiveness.FAILED));

    assertThat(catalog.service("web").available("dc1", false))
        .extracting(each -> each.service().id())
        .containsExactly("3");
    assertThat(catalog.service("web").available("dc2", false)).isEmpty();
    assertThat(catalog.service("db").available("dc1", false)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void serviceViewsMatchTheNodesAfterRandomEdits(long seed) {
    var random = new Random(seed);
    for (int round = 0; round < 300; round++) {
      ServiceView before = catalog.service("s0");
      catalog.edit(edit -> IntStream.range(0, 4).forEach(_ -> editRandomly(edit, random)));

      List<Instance> expected =
          catalog.nodes().stream()
              .flatMap(node -> catalog.instancesOn(node.name()).stream())
              .filter(each -> each.service().name().equals("s0"))
              .toList();
      ServiceView after = catalog.service("s0");
      assertThat(after.instances()).as("seed %d", seed).isEqualTo(expected);
      assertThat(after.index())
          .isGreaterThanOrEqualTo(before.index() + (expected.equals(before.instances()) ? 0 : 1));
    }
  }

  private static void editRandomly(CatalogEditor edit, Random random) {
    String node = "n" + random.nextInt(3);
    String id = "i" + random.nextInt(4);
    switch (random.nextInt(8)) {
      case 0, 1 -> edit.putNode(Node.of(node, "10.0.1." + random.nextInt(2)));
      case 2 -> edit.removeNode(node);
      case 3, 4 -> edit.putService(node, Service.of(id, "s" + random.nextInt(2), "", 80));
      case 5 -> edit.removeService(node, id);
      case 6 -> edit.putCheck(node, Check.of("c" + random.nextInt(3), id, Status.WARNING));
      default -> edit.removeCheck(node, "c" + random.nextInt(3));
    }
  }
}
