package dev.verdigris.discovery.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.Instance;
import dev.verdigris.discovery.model.Node;
import dev.verdigris.discovery.model.Service;
import dev.verdigris.discovery.model.Status;
import dev.verdigris.healthprotocol.HealthEntry;
import dev.verdigris.healthprotocol.OwnerStatus;
import dev.verdigris.memory.MemoryPlan;
import dev.verdigris.memory.MemoryUse;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MemoryCatalogTest {
  private static final int BYTES_MAX = 100_000;

  private final List<Throwable> bugs = new ArrayList<>();
  private final MemoryCatalog catalog =
      new MemoryCatalog(
          Node.of("a", "10.0.0.1"),
          System::currentTimeMillis,
          bugs::add,
          MemoryPlan.PROCESS.open(MemoryUse.CATALOG, BYTES_MAX));

  @BeforeEach
  void addInstances() {
    catalog.edit(edit ->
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
    catalog.edit(edit ->
        edit.putService("a", Service.of("3", "web", "", 81).withMeta(Map.of("fail_open", "true")))
            .putCheck("a", Check.of(Check.SERVICE_MAINTENANCE_PREFIX + "1", "1", Status.CRITICAL))
            .setOwnerStatus("a", OwnerStatus.FAILED));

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

  @Test
  void viewsOfALargeServiceKeepTheirContentWhenReadLate() {
    var random = new Random(1);
    catalog.edit(
        edit -> IntStream.range(0, 400).forEach(i -> edit.putService("a", large("i" + i))));
    var expected = new LinkedHashMap<ServiceView, List<Instance>>();
    for (int round = 0; round < 300; round++) {
      String id = "i" + random.nextInt(30);
      Status status = Status.values()[random.nextInt(3)];
      catalog.edit(
          switch (random.nextInt(4)) {
            case 0 -> edit -> edit.removeService("a", id);
            case 1 -> edit -> edit.putService("a", large(id));
            default -> edit -> edit.putCheck("a", Check.of(id, id, status));
          });
      expected.put(
          catalog.service("large"),
          catalog.instancesOn("a").stream()
              .filter(each -> each.service().name().equals("large"))
              .toList());
    }

    expected.forEach((view, instances) -> {
      assertThat(view.instances()).isEqualTo(instances);
      assertThat(view.available("dc1", true))
          .isEqualTo(instances.stream().filter(i -> i.status() == Status.PASSING).toList());
    });
  }

  @Test
  void statusChangeAllocatesAboutTheSameInALargeServiceAsInASmallOne() {
    catalog.edit(
        edit -> IntStream.range(0, 5_000).forEach(i -> edit.putService("a", large("i" + i))));

    assertThat(bytesAllocatedByChanges("i0")).isLessThan(2 * bytesAllocatedByChanges("1"));
  }

  private long bytesAllocatedByChanges(String id) {
    var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    for (int i = 0; i < 2_000; i++) {
      Check check = Check.of(id, id, Status.values()[i % 3]);
      catalog.edit(edit -> edit.putCheck("a", check));
    }
    return threads.getCurrentThreadAllocatedBytes() - before;
  }

  private static Service large(String id) {
    return Service.of(id, "large", "", 80);
  }

  @Test
  void addressKeepsItsNamesUntilTheirLastInstancesAreRemoved() {
    InetAddress address = InetAddress.ofLiteral("10.0.0.9");
    catalog.edit(edit ->
        edit.putService("a", Service.of("3", "api", "10.0.0.9", 81))
            .putService("a", Service.of("4", "Web", "10.0.0.9", 82)));

    catalog.edit(edit -> edit.removeService("a", "1"));
    assertThat(catalog.serviceNamesAt(address)).containsExactly("Web", "api");
    catalog.edit(edit -> edit.removeService("a", "4"));
    assertThat(catalog.serviceNamesAt(address)).containsExactly("api");
    catalog.edit(edit -> edit.removeService("a", "3"));
    assertThat(catalog.serviceNamesAt(address)).isEmpty();
  }

  @Test
  void newServicesLeaveMemoryForChangesToTheOthers() {
    catalog.edit(edit -> edit.putNode(Node.of("b", "10.0.0.2")));
    for (int i = 0; catalog.isComplete(Topic.Listing.ALL); i++) {
      Service next = Service.of("i" + i, "s" + i, "", 80);
      catalog.edit(edit -> edit.replaceInstance("b", next.id(), next, List.of()));
    }

    Service larger = Service.of("i0", "s0", "", 80, "x".repeat(BYTES_MAX / 20));
    catalog.edit(edit -> edit.replaceInstance("b", larger.id(), larger, List.of()));

    assertThat(catalog.service("s0").instances())
        .extracting(Instance::service)
        .containsExactly(larger);
  }

  @Test
  void failingWatcherIsReportedAndOthersAreStillNotified() {
    var failure = new IllegalStateException("broken");
    var calls = new AtomicInteger();
    var topic = new Topic.OfService("db");
    var _ =
        catalog.watch(
            topic,
            () -> {
              throw failure;
            });
    var _ = catalog.watch(topic, calls::incrementAndGet);

    catalog.edit(edit -> edit.removeService("a", "2"));

    assertThat(bugs).containsExactly(failure);
    assertThat(calls).hasValue(1);
  }

  @Test
  void deregistrationHidesAStuckRowWithoutEndButYieldsToARowThatIsWrittenMuchLater() {
    Service db = Service.of("2", "db", "", 5432);
    catalog.edit(edit ->
        edit.putAnnounced("a", new HealthEntry.Registration("2", false, 0), false)
            .putService("a", db));
    for (int i = 0; i < 5; i++) {
      catalog.edit(edit -> edit.ageAnnounced("a"));
    }
    assertThat(catalog.instance("a", "2")).isNull();

    catalog.edit(edit -> edit.putService("a", db));

    assertThat(catalog.instance("a", "2")).isNotNull();
  }
}
