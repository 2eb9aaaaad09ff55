package dev.verdigris.discovery;

import static dev.verdigris.discovery.TestNodes.eventually;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.discovery.TestNodes.TestNode;
import dev.verdigris.discovery.catalog.Topic;
import dev.verdigris.discovery.model.Node;
import dev.verdigris.discovery.model.NodeView;
import dev.verdigris.discovery.model.Status;
import dev.verdigris.healthprotocol.NodeLiveness;
import dev.verdigris.io.ReservedPort;
import dev.verdigris.model.ActorId;
import dev.verdigris.node.status.ProblemCode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// Tests who writes a node's rows, with two real nodes.
@Execution(ExecutionMode.CONCURRENT)
@Tag("long")
class OwnershipTest {
  private static final String TTL = "'check':{'ttl':'1h','status':'passing'}";

  @TempDir private Path directory;
  private TestNodes nodes;
  private TestNode a;

  @BeforeEach
  void startFirstNode() throws Exception {
    nodes = new TestNodes(directory);
    a = nodes.add("a").start();
  }

  @AfterEach
  void stopNodes() throws IOException {
    nodes.close();
  }

  @Test
  void restoresRegistrationsAfterLosingTheDisk() throws Exception {
    TestNode b = nodes.add("b");
    b.servicePaths.add(Files.writeString(directory.resolve("db.json"), "{\"name\":\"db\"}"));
    b.start();
    b.register("{'name':'web','id':'1','tags':['v1']," + TTL + "}");
    b.register("{'name':'web','id':'2'}");
    b.registry().setServiceMaintenance("2", true, "disk swap");
    try (var target =
        new ServerSocket(ReservedPort.reserve().number(), 50, InetAddress.getLoopbackAddress())) {
      b.register(
          "{'name':'web','id':'3','check':{'http':'http://127.0.0.1:%d/','interval':'1h',"
              + "'timeout':'1h','status':'passing','header':{'Authorization':['secret']}}}",
          target.getLocalPort());
      a.expect("web", "b/1=passing", "b/2=critical", "b/3=passing");
      assertThat(a.query("SELECT definition FROM discovery_checks"))
          .noneMatch(text -> text.contains("secret"));
      b.kill();
    }
    ActorId before =
        ActorId.parse(a.query("SELECT actor FROM discovery_nodes WHERE name = 'b'").getFirst());
    b.loseDisk();

    b.start();

    assertThat(b.context().actor()).isNotEqualTo(before);
    a.expect("web", "b/1=passing", "b/2=critical", "b/3=critical");
    a.expect("db", "b/db=passing");
    assertThat(b.check("2").notes()).isEqualTo("disk swap");
    assertThat(b.check("3").notes()).contains("register it again");
    b.registry().updateTtl("service:1", Status.WARNING, "slow");
    a.expect("web", "b/1=warning", "b/2=critical", "b/3=critical");
  }

  @Test
  void ownerRepairsARowThatNamesAnotherLiveNodeAsItsActor() throws Exception {
    TestNode b = nodes.add("b").start();
    String actor = "SELECT actor FROM discovery_nodes WHERE name = 'b'";
    eventually(() -> assertThat(a.query(actor)).containsExactly(b.context().actor().toString()));

    b.execute(
        "UPDATE discovery_nodes SET actor = '%s' WHERE name = 'b'".formatted(a.context().actor()));
    b.register("{'name':'web'}");

    a.expect("web", "b/web=passing");
    eventually(() -> assertThat(a.query(actor)).containsExactly(b.context().actor().toString()));
  }

  @Test
  void unexpectedExceptionInATaskMakesTheNodeUnhealthy() {
    assertThat(a.registry().problems()).isEmpty();

    a.registry()
        .health()
        .execute(() -> {
          throw new IllegalStateException("one is two");
        });

    eventually(() ->
        assertThat(a.registry().problems())
            .singleElement()
            .satisfies(each -> assertThat(each.reason()).contains("one is two")));
  }

  @Test
  void deregistersAtAnotherNodeEvenWhileTheOwnerIsDown() throws Exception {
    TestNode b = nodes.add("b").start();
    b.register("{'name':'web','id':'1'," + TTL + "}");
    b.register("{'name':'web','id':'2'," + TTL + "}");
    a.expect("web", "b/1=passing", "b/2=passing");

    a.registry().deregister("B", "1");

    assertThat(a.instances("web")).containsExactly("b/2=passing");
    eventually(
        () -> assertThat(a.query("SELECT id FROM discovery_checks")).containsExactly("service:2"));

    b.stop();
    a.expect("web", "b/2=critical");
    a.registry().deregister("b", "2");
    assertThat(a.query("SELECT id FROM discovery_instances")).isEmpty();
    b.start();

    assertThat(b.instances("web")).isEmpty();
    eventually(() ->
        assertThat(
                a.query(
                    "SELECT id FROM discovery_services UNION SELECT id FROM"
                        + " discovery_deregistrations"))
            .isEmpty());
    b.register("{'name':'web','id':'2'}");
    a.expect("web", "b/2=passing");
  }

  @Test
  void deregistrationRemovesOnlyTheRegistrationThatItSaw() throws Exception {
    TestNode b = nodes.add("b").start();
    for (String id : List.of("changed", "repeated", "untouched")) {
      b.register("{'name':'web','id':'%s','port':80}", id);
    }
    a.expect("web", "b/changed=passing", "b/repeated=passing", "b/untouched=passing");
    b.port.isCutOff = true;

    b.register("{'name':'web','id':'changed','port':81}");
    a.registry().deregister("b", "changed");
    a.registry().deregister("b", "repeated");
    a.registry().deregister("b", "untouched");
    b.register("{'name':'web','id':'repeated','port':80}");
    b.stop();
    b.start();

    b.expect("web", "b/changed=passing", "b/repeated=passing");
    a.expect("web", "b/changed=passing", "b/repeated=passing");
    eventually(() -> assertThat(a.query("SELECT id FROM discovery_deregistrations")).isEmpty());
  }

  @Test
  void newHostAtAnotherAddressDoesNotInheritInstances() throws Exception {
    TestNode old = nodes.add("worker").start();
    old.register("{'name':'web','id':'old'}");
    a.expect("web", "worker/old=passing");
    old.stop();

    TestNode next = nodes.add("worker");
    next.address = "127.0.0.3";
    next.start().register("{'name':'web','id':'new'}");

    a.expect("web", "worker/new=passing");
    assertThat(next.instances("web")).containsExactly("worker/new=passing");
  }

  @Test
  void ownerRevertsEditsOfItsRows() throws Exception {
    TestNode b = nodes.add("b").start();
    b.register("{'name':'web','port':80}");
    a.expect("web", "b/web=passing");

    a.execute("UPDATE discovery_services SET port = 81");
    a.execute("INSERT INTO discovery_services (node, id, name) VALUES ('b', 'forged', 'web')");

    eventually(() ->
        assertThat(a.query("SELECT id || port FROM discovery_services")).containsExactly("web80"));
    assertThatThrownBy(() -> a.registry().deregisterNode("b")).hasMessageContaining("is running");
    assertThatThrownBy(
            () -> a.registry().registerExternal(Node.of("b", "10.0.0.1"), false, null, List.of()))
        .hasMessageContaining("writes its own rows");
  }

  @Test
  void secondNodeWithTheSameNameReportsItAndWritesNothingUntilTheFirstLeaves() throws Exception {
    a.register("{'name':'web','id':'first'}");
    long versions = a.versions();
    TestNode twin = nodes.add("a").start();

    twin.register("{'name':'web','id':'second'}");

    assertThat(twin.context().problems().has(ProblemCode.DUPLICATE_NODE_NAME)).isTrue();
    assertThat(twin.instances("web")).containsExactly("a/first=passing");
    assertThat(twin.context().store().clientWrites()).isZero();
    assertThat(a.versions()).isEqualTo(versions);

    a.stop();

    eventually(() -> assertThat(twin.instances("web")).contains("a/second=passing"));
    assertThat(twin.context().problems().has(ProblemCode.DUPLICATE_NODE_NAME)).isFalse();
  }

  @Test
  void namesThatDifferOnlyInCaseConflict() throws Exception {
    TestNode twin = nodes.add("A").start();

    assertThat(twin.context().problems().has(ProblemCode.DUPLICATE_NODE_NAME)).isTrue();
    assertThatThrownBy(
            () -> a.registry().registerExternal(Node.of("A", "10.0.0.1"), false, null, List.of()))
        .hasMessageContaining("already exists as a");
  }

  @Test
  void nodeIsNotReadyBeforeItHasCaughtUpButAcceptsRegistrations() throws Exception {
    a.register("{'name':'web'}");
    a.port.isCutOff = true;
    TestNode b = nodes.add("b");
    b.catchUpTimeout = Duration.ofMillis(1);
    b.launch();
    eventually(() -> assertThat(b.context().catchUp().isReady()).isTrue());

    b.register("{'name':'web'}");

    assertThat(b.catalog().isReady()).isFalse();
    assertThatThrownBy(() -> b.registry().deregister("a", "web"))
        .hasMessageContaining("not caught up");
    var whenReady = new CompletableFuture<List<String>>();
    b.catalog()
        .watch(
            Topic.Listing.ALL,
            () -> {
              if (b.catalog().isReady()) {
                whenReady.complete(b.instances("web"));
              }
            });
    a.port.isCutOff = false;
    assertThat(whenReady.get(60, TimeUnit.SECONDS))
        .containsExactly("a/web=passing", "b/web=passing");
  }

  @Test
  void nodeThatRestartsWithoutPeersServesWhatItLastKnew() throws Exception {
    a.register("{'name':'web'}");
    TestNode b = nodes.add("b").start();
    b.stop();
    a.stop();
    b.catchUpTimeout = Duration.ofHours(1);

    b.start();

    eventually(() ->
        assertThat(requireNonNull(b.catalog().node("a")).liveness())
            .isEqualTo(NodeLiveness.UNREACHABLE));
    assertThat(b.instances("web")).containsExactly("a/web=passing");
  }

  @Test
  void nodeWithoutDiscoveryWithdrawsItsRowsAndRenamedNodeMovesThem() throws Exception {
    TestNode b = nodes.add("b").start();
    b.register("{'name':'web'}");
    b.stop();
    b.name = "renamed";
    b.start();
    a.expect("web", "renamed/web=passing");

    b.stop();
    b.isEnabled = false;
    b.start();

    a.expect("web");
    assertThat(a.catalog().nodes()).extracting(NodeView::name).containsExactly("a");
  }

  @Test
  void nodeWithoutDiscoveryForwardsTheRowsWithoutShowingThem() throws Exception {
    a.register("{'name':'web'}");
    TestNode plain = nodes.add("plain");
    plain.isEnabled = false;
    plain.start();
    eventually(() -> assertThat(plain.context().catchUp().isCaughtUp()).isTrue());
    assertThat(
            plain.query(
                "SELECT name FROM sqlite_schema WHERE name LIKE 'discovery%' AND name NOT LIKE"
                    + " '%vg%' AND name NOT LIKE '%crsql%'"))
        .isEmpty();

    a.stop();
    plain.stop();
    plain.isEnabled = true;
    plain.launch();

    assertThat(plain.query("SELECT node || '/' || id FROM discovery_instances"))
        .containsExactly("a/web");
  }
}
