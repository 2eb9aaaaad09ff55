package dev.verdigris.discovery.hosts;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.discovery.hosts.Host.State;
import dev.verdigris.discovery.model.Node;
import dev.verdigris.healthprotocol.HostStatus;
import dev.verdigris.healthprotocol.OwnerStatus.Verdict;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ClusterId;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.Liveness;
import dev.verdigris.swim.MemberView;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HostListTest {
  private static final HostList.Self SELF =
      new HostList.Self(
          Node.of("self", "10.0.0.1"),
          new ActorId(9, 9),
          NodeAddress.of(new byte[] {10, 0, 0, 1}, 8787),
          "boot");
  private static final ActorId ACTOR = new ActorId(1, 1);
  private static final String ADDRESS = "10.0.0.5:8787";
  private static final CatalogHost WEB = new CatalogHost(Node.of("web", "10.0.0.5"), ACTOR, null);

  private Map<String, Host> hosts = Map.of();
  private Map<ActorId, HostStatus> statuses = judged(Verdict.SUPERVISED);
  private List<String> deleted = List.of();
  private long unixMillis;
  private boolean isStarting;

  @Test
  void jitterAroundTheBoundOfATierChangesNoRow() {
    update(List.of(WEB), List.of(member(Liveness.ALIVE, 14)));
    Map<String, Host> before = hosts;

    for (int millis : new int[] {16, 13, 18, 15}) {
      update(List.of(WEB), List.of(member(Liveness.ALIVE, millis)));
      assertThat(hosts).isEqualTo(before);
    }
    update(List.of(WEB), List.of(member(Liveness.ALIVE, 25)));

    assertThat(host("web").tier()).isEqualTo(2);
    assertThat(host("web").changedAtMillis()).isEqualTo(1);
  }

  @Test
  void memberIsNamedByItsAddressOnlyUntilItsRowArrives() {
    update(List.of(), List.of(member(Liveness.ALIVE, 1)));
    assertThat(host(ADDRESS).address()).isEqualTo("10.0.0.5");

    update(List.of(WEB), List.of(member(Liveness.ALIVE, 1)));

    assertThat(hosts).containsOnlyKeys("web");
  }

  @Test
  void hostWhoseRowIsDeletedKeepsItsNameAndItsVerdict() {
    update(List.of(WEB), List.of(member(Liveness.ALIVE, 1)));

    statuses = judged(Verdict.UNSUPERVISED);
    update(List.of(), List.of(member(Liveness.DOWN, 1)));
    assertThat(host("web").state()).isEqualTo(State.UNSUPERVISED);
    update(List.of(), List.of());

    assertThat(hosts).containsOnlyKeys("web");
    assertThat(host("web").state()).isEqualTo(State.REMOVED);
    assertThat(host("web").changedAtMillis()).isEqualTo(unixMillis);
  }

  @Test
  void memberThatHasNoVerdictYetChangesNoRow() {
    update(List.of(), List.of(member(Liveness.ALIVE, 1)));
    statuses = judged(Verdict.DROPPED);
    update(List.of(), List.of(member(Liveness.DOWN, 1)));
    Map<String, Host> before = hosts;

    statuses = Map.of();
    update(List.of(), List.of(member(Liveness.ALIVE, 1)));

    assertThat(hosts).isEqualTo(before);
  }

  @Test
  void formerNameOfAHostStaysAsRemovedWithoutItsActorAndAddress() {
    var renamed = new CatalogHost(Node.of("shop", "10.0.0.5"), ACTOR, null);
    update(List.of(WEB), List.of(member(Liveness.ALIVE, 1)));

    update(List.of(renamed), List.of(member(Liveness.ALIVE, 1)));
    update(List.of(renamed), List.of(member(Liveness.ALIVE, 1)));

    assertThat(host("shop").state()).isEqualTo(State.ALIVE);
    assertThat(host("web"))
        .extracting(Host::state, Host::actor, Host::address)
        .containsExactly(State.REMOVED, null, "");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void formerActorFromAnOutdatedMemberListChangesNoRow(boolean hasCatalog) {
    List<CatalogHost> catalog = hasCatalog ? List.of(WEB) : List.of();
    update(catalog, List.of(member(Liveness.ALIVE, 1)));
    MemberView current = member(Liveness.DOWN, 1);
    Identity identity = current.identity();
    var former =
        new Identity(new ActorId(7, 7), identity.address(), new Timestamp(0), identity.cluster());
    statuses =
        Map.of(
            ACTOR,
            new HostStatus(identity, "boot", Verdict.DROPPED, false, null, null),
            former.actor(),
            new HostStatus(former, null, Verdict.SUPERVISED, false, null, null));
    update(catalog, List.of(current));
    Map<String, Host> before = hosts;

    update(catalog, List.of(new MemberView(former, 0, Liveness.ALIVE, List.of(), null)));

    assertThat(hosts).isEqualTo(before);
  }

  @Test
  void hostThatIsReplacedAtAnotherAddressHasOneRow() {
    var successor = new CatalogHost(Node.of("web", "10.0.0.6"), new ActorId(2, 2), null);
    update(List.of(WEB), List.of(member(Liveness.ALIVE, 1)));

    statuses = judged(Verdict.DROPPED);
    update(List.of(successor), List.of(member(Liveness.DOWN, 1)));
    update(List.of(successor), List.of(member(Liveness.DOWN, 1)));

    assertThat(hosts).containsOnlyKeys("web");
  }

  @ParameterizedTest
  @ValueSource(strings = {"10.0.0.1:8787", "127.0.0.1:8787"})
  void startingNodeThatHasGotANameDropsTheRowOfItsAddress(String formerAddress) {
    Node unnamed = SELF.node().withName(formerAddress);
    var before = new HostList.Self(unnamed, ACTOR, SELF.gossipAddress(), "");
    var first = new HostList(before, Map.of(), Map.of(), List.of(), 1);
    first.addSelf();

    var second = new HostList(SELF, first.build(), Map.of(), List.of(), 2);
    second.addSelf();
    second.addRemoved(List.of(), true);

    assertThat(second.build()).containsOnlyKeys("self");
  }

  @Test
  void ipv6AddressIsCanonicalWhileANameKeepsAllGroups() {
    var spelled = new CatalogHost(Node.of("web", "FD00:7:0::03"), new ActorId(2, 2), null);

    update(List.of(spelled), List.of(member("fd00:7::2", Liveness.ALIVE, 1)));

    assertThat(host("[fd00:7:0:0:0:0:0:2]:8787").address()).isEqualTo("fd00:7::2");
    assertThat(host("web").address()).isEqualTo("fd00:7::3");
  }

  @Test
  void removedHostThatReturnsAsAnExternalNodeIsForgotten() {
    update(List.of(WEB), List.of());
    update(List.of(), List.of());

    update(List.of(new CatalogHost(WEB.node(), null, null)), List.of());

    assertThat(hosts).isEmpty();
  }

  @Test
  void startingNodeKeepsAMemberThatItHasNotHeardOfYet() {
    update(List.of(), List.of(member(Liveness.ALIVE, 1)));

    isStarting = true;
    update(List.of(), List.of());
    assertThat(host(ADDRESS).isRoutable()).isTrue();
    isStarting = false;
    update(List.of(), List.of());

    assertThat(host(ADDRESS).state()).isEqualTo(State.REMOVED);
  }

  @Test
  void hostThatWasRemovedLastIsKeptAtTheLimit() {
    deleted = manyNames();
    update(List.of(WEB), List.of());

    deleted = List.of();
    update(List.of(), List.of());

    assertThat(hosts).hasSize(HostList.REMOVED_MAX).containsKey("web");
  }

  @Test
  void namesFromTombstonesEvictNoHostThatThisNodeHasKnown() {
    update(List.of(WEB), List.of());
    update(List.of(), List.of());

    deleted = manyNames();
    update(List.of(), List.of());

    assertThat(hosts).hasSize(HostList.REMOVED_MAX).containsKey("web");
  }

  private static List<String> manyNames() {
    return IntStream.range(0, HostList.REMOVED_MAX).mapToObj(i -> "a" + i).toList();
  }

  private void update(List<CatalogHost> catalog, List<MemberView> members) {
    var list = new HostList(SELF, hosts, statuses, members, ++unixMillis);
    list.addCatalog(catalog);
    list.addMembers();
    list.addRemoved(deleted, isStarting);
    hosts = list.build();
  }

  private Host host(String name) {
    return requireNonNull(hosts.get(name));
  }

  private static Map<ActorId, HostStatus> judged(Verdict verdict) {
    return Map.of(ACTOR, new HostStatus(null, null, verdict, false, null, null));
  }

  private static MemberView member(Liveness liveness, int roundTripMillis) {
    return member("10.0.0.5", liveness, roundTripMillis);
  }

  private static MemberView member(String ip, Liveness liveness, int roundTripMillis) {
    var identity =
        new Identity(
            ACTOR,
            NodeAddress.of(InetAddress.ofLiteral(ip).getAddress(), 8787),
            new Timestamp(1),
            new ClusterId(0));
    return new MemberView(identity, 0, liveness, List.of(Duration.ofMillis(roundTripMillis)), null);
  }
}
