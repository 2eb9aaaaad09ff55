package dev.verdigris.discovery.hosts;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.discovery.hosts.Host.State;
import dev.verdigris.discovery.model.Node;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ClusterId;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.Liveness;
import dev.verdigris.swim.MemberView;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class HostListTest {
  private static final ActorId ACTOR = new ActorId(1, 1);
  private static final String ADDRESS = "10.0.0.5:8787";
  private static final CatalogHost WEB =
      new CatalogHost(Node.of("web", "10.0.0.5"), ACTOR, State.ALIVE, false);

  private Map<String, Host> hosts = Map.of();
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
  void hostWhoseRowIsDeletedFollowsTheMembershipUnderItsName() {
    update(List.of(WEB), List.of(member(Liveness.ALIVE, 1)));

    update(List.of(), List.of(member(Liveness.SUSPECT, 1)));
    assertThat(host("web").state()).isEqualTo(State.ALIVE);
    update(List.of(), List.of(member(Liveness.DOWN, 1)));
    assertThat(host("web").state()).isEqualTo(State.DOWN);
    update(List.of(), List.of());

    assertThat(hosts).containsOnlyKeys("web");
    assertThat(host("web").state()).isEqualTo(State.REMOVED);
    assertThat(host("web").changedAtMillis()).isEqualTo(unixMillis);
  }

  @Test
  void removedHostThatReturnsAsAnExternalNodeIsForgotten() {
    update(List.of(WEB), List.of());
    update(List.of(), List.of());

    update(List.of(new CatalogHost(WEB.node(), null, State.ALIVE, false)), List.of());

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
  void hostThatWasRemovedFirstIsForgottenAtTheLimit() {
    update(List.of(WEB), List.of());
    update(List.of(), List.of());

    var list = new HostList(hosts, List.of(), ++unixMillis);
    list.addRemoved(
        IntStream.range(0, HostList.REMOVED_MAX).mapToObj(i -> "x" + i).toList(), false);

    assertThat(list.build()).hasSize(HostList.REMOVED_MAX).doesNotContainKey("web");
  }

  private void update(List<CatalogHost> catalog, List<MemberView> members) {
    var list = new HostList(hosts, members, ++unixMillis);
    list.addCatalog(catalog, "self");
    list.addMembers(_ -> false);
    list.addRemoved(List.of(), isStarting);
    hosts = list.build();
  }

  private Host host(String name) {
    return requireNonNull(hosts.get(name));
  }

  private static MemberView member(Liveness liveness, int roundTripMillis) {
    var identity =
        new Identity(
            ACTOR,
            NodeAddress.of(new byte[] {10, 0, 0, 5}, 8787),
            new Timestamp(1),
            new ClusterId(0));
    return new MemberView(identity, 0, liveness, List.of(Duration.ofMillis(roundTripMillis)), null);
  }
}
