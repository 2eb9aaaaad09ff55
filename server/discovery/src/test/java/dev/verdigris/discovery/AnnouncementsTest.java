package dev.verdigris.discovery;

import static dev.verdigris.discovery.TestNodes.eventually;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.discovery.TestNodes.TestNode;
import dev.verdigris.discovery.catalog.Topic;
import dev.verdigris.discovery.model.Status;
import dev.verdigris.store.Deadline;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// Tests that the health of `b`'s instance reaches both nodes without their databases.
@Execution(ExecutionMode.CONCURRENT)
@Tag("long")
class AnnouncementsTest {
  private static final String CHECK = "service:web";
  private static final String STATUS = "SELECT status FROM discovery_instances";

  @TempDir private Path directory;
  private final CompletableFuture<Boolean> release = new CompletableFuture<>();
  private TestNodes nodes;
  private TestNode a;
  private TestNode b;

  @BeforeEach
  void startNodes() throws Exception {
    nodes = new TestNodes(directory);
    a = nodes.add("a").start();
    b = nodes.add("b").start();
    b.register("{'name':'web','check':{'ttl':'1h','status':'passing'}}");
    a.expect("web", "b/web=passing");
  }

  @AfterEach
  void stopNodes() throws IOException {
    release.complete(true);
    nodes.close();
  }

  private void stallWriters() throws InterruptedException {
    stallWritersOf(List.of(a, b));
  }

  private void stallWritersOf(List<TestNode> targets) throws InterruptedException {
    var stalled = new CountDownLatch(targets.size());
    for (TestNode each : targets) {
      inBackground(() ->
          each.context()
              .store()
              .transact(
                  Deadline.NONE,
                  _ -> {
                    stalled.countDown();
                    return release.join();
                  }));
    }
    stalled.await();
  }

  private static void inBackground(Callable<Object> call) {
    Thread.ofPlatform().start(new FutureTask<>(call));
  }

  @Test
  void resultsMaintenanceAndDeregistrationTakeEffectWhileBothWritersAreStalled() throws Exception {
    stallWriters();

    b.registry().updateTtl(CHECK, Status.CRITICAL, "broken");
    assertThat(b.instances("web")).containsExactly("b/web=critical");
    a.expect("web", "b/web=critical");
    assertThat(requireNonNull(a.catalog().instance("b", "web")).checks().getFirst().output())
        .isEqualTo("broken");
    b.registry().updateTtl(CHECK, Status.WARNING, "slow");
    a.expect("web", "b/web=warning");
    b.registry().setServiceMaintenance("web", true, "deploying");
    eventually(() ->
        assertThat(requireNonNull(a.catalog().instance("b", "web")).isInMaintenance()).isTrue());
    b.registry().setServiceMaintenance("web", false, "");
    a.expect("web", "b/web=warning");
    b.registry().deregister("b", "web");
    assertThat(b.instances("web")).isEmpty();
    a.expect("web");
    assertThat(a.query(STATUS)).containsExactly("passing");

    release.complete(true);
    eventually(() -> assertThat(a.query(STATUS)).isEmpty());
  }

  @Test
  void deregisteredInstanceWithoutACheckStaysOutUntilItsNewRegistrationIsWritten()
      throws Exception {
    b.register("{'name':'plain','port':1}");
    a.expect("plain", "b/plain=passing");
    stallWriters();

    b.registry().deregister("b", "plain");
    a.expect("plain");
    inBackground(() -> {
      b.register("{'name':'plain','port':2}");
      return true;
    });
    eventually(() -> assertThat(b.registry().counters().services()).isEqualTo(2));
    b.registry().updateTtl(CHECK, Status.WARNING, ""); // after anything that was announced
    assertThat(b.instances("plain")).isEmpty();
    release.complete(true);

    a.expect("plain", "b/plain=passing");
    eventually(() ->
        assertThat(requireNonNull(a.catalog().instance("b", "plain")).service().port())
            .isEqualTo(2));
  }

  @Test
  void resultOfANewAddressDoesNotReviveTheRowOfTheOldOne() throws Exception {
    b.registry().updateTtl(CHECK, Status.CRITICAL, "");
    a.expect("web", "b/web=critical");
    var seen = new CopyOnWriteArrayList<String>();
    a.catalog().watch(new Topic.OfService("web"), () -> seen.addAll(a.instances("web")));
    stallWriters();

    inBackground(() -> {
      b.register(
          "{'name':'web','port':2,'checks':[{'id':'%s','ttl':'1h'},{'id':'new','ttl':'1h','status':'passing'}]}",
          CHECK);
      return true;
    });
    eventually(() -> assertThat(b.registry().counters().checks()).isEqualTo(2));
    b.registry().updateTtl(CHECK, Status.PASSING, "");

    assertThat(b.instances("web")).isEmpty();
    a.expect("web");
    assertThat(seen).doesNotContain("b/web=passing");
    release.complete(true);
    a.expect("web", "b/web=passing");
    assertThat(requireNonNull(a.catalog().instance("b", "web")).service().port()).isEqualTo(2);
  }

  @Test
  void deregistrationAtAnotherNodeTakesEffectWhileBothWritersAreStalled() throws Exception {
    stallWriters();

    a.registry().deregister("b", "web");

    assertThat(a.instances("web")).isEmpty();
    eventually(() -> assertThat(b.registry().counters().services()).isZero());
    assertThat(a.query(STATUS)).containsExactly("passing");
  }

  @Test
  void deregistrationFromBeforeARestartDoesNotHideALaterRegistration() throws Exception {
    b.registry().deregister("b", "web");
    a.expect("web");
    b.stop();
    b.start();

    b.register("{'name':'web'}");

    a.expect("web", "b/web=passing");
  }

  @Test
  void stalledNodeLearnsOfADeregistrationThatItMissedBeforeTheOwnerRestarted() throws Exception {
    b.register("{'name':'kept'}");
    a.expect("kept", "b/kept=passing");
    stallWritersOf(List.of(a));
    a.port.isCutOff = true;
    b.registry().deregister("b", "web");
    eventually(
        () -> assertThat(b.query("SELECT id FROM discovery_services")).containsExactly("kept"));
    b.stop();
    b.start();

    a.port.isCutOff = false;

    a.expect("web");
    a.expect("kept", "b/kept=passing");
    assertThat(a.query("SELECT id FROM discovery_services")).contains("web");
  }

  @Test
  void lostAnnouncementIsRepairedWithoutTheDatabaseAndItsRowWakesNoWatcher() throws Exception {
    stallWriters();
    a.port.isCutOff = true;
    b.registry().updateTtl(CHECK, Status.WARNING, "slow");
    long dropped = nodes.droppedPackets();
    eventually(() -> assertThat(nodes.droppedPackets()).isGreaterThan(dropped + 2));
    a.port.isCutOff = false;

    a.expect("web", "b/web=warning");
    long index = a.catalog().service("web").index();
    release.complete(true);

    eventually(() -> assertThat(a.query(STATUS)).containsExactly("warning"));
    b.register("{'name':'later'}");
    a.expect("later", "b/later=passing");
    assertThat(a.catalog().service("web").index()).isEqualTo(index);
  }

  @Test
  void catalogShowsAPeersRegistrationAfterCatchingUp() throws Exception {
    for (int i = 0; i < 50; i++) {
      b.register("{'name':'new','id':'%d'}", i);

      a.registry().catchUp(Duration.ofMinutes(1));

      assertThat(a.instances("new")).hasSize(i + 1);
    }
  }

  @Test
  void flappingCheckWritesFewRowsAndEndsRight() throws Exception {
    long versions = b.versions();
    long start = System.nanoTime();

    for (int i = 0; i < 500; i++) {
      b.registry().updateTtl(CHECK, i % 2 == 0 ? Status.CRITICAL : Status.PASSING, "");
    }
    b.registry().updateTtl(CHECK, Status.WARNING, "");

    a.expect("web", "b/web=warning");
    eventually(() -> assertThat(a.query(STATUS)).containsExactly("warning"));
    long allowed = 2 + 5 * (System.nanoTime() - start) / 1_000_000_000;
    assertThat(b.versions() - versions).isBetween(1L, allowed);
  }
}
