package dev.verdigris.statemachine;

import static dev.verdigris.model.Samples.actor;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.ClusterId;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.Liveness;
import dev.verdigris.protocol.MemberUpdate;
import dev.verdigris.protocol.PersistedMember;
import dev.verdigris.statemachine.Bootstrap.Search;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class BootstrapTest {
  private final List<Effect> effects = new ArrayList<>();

  private static List<PersistedMember> members(int count) {
    var members = new ArrayList<PersistedMember>();
    for (int i = 0; i < count; i++) {
      var identity =
          new Identity(actor(i), new NodeAddress(0, i, 1), new Timestamp(1), ClusterId.DEFAULT);
      members.add(new PersistedMember(new MemberUpdate(identity, 0, Liveness.ALIVE), null));
    }
    return members;
  }

  private Duration resolve(Bootstrap bootstrap, Search search) {
    effects.clear();
    bootstrap.resolve(search, effects::add);
    assertThat(effects).first().isEqualTo(new Effect.ResolveBootstrap());
    return ((Effect.StartTimer) effects.getLast()).after();
  }

  @Test
  void intervalBacksOffToFiveMinutes() {
    var bootstrap = new Bootstrap(List.of(), new SplittableRandom(1));
    assertThat(resolve(bootstrap, Search.NOTHING))
        .isBetween(Duration.ofSeconds(3), Duration.ofSeconds(7));
    for (int i = 1; i < Bootstrap.GROWING_ATTEMPTS; i++) {
      assertThat(resolve(bootstrap, Search.NOTHING)).isLessThan(Duration.ofSeconds(157));
    }
    for (int i = 0; i < 100; i++) {
      assertThat(resolve(bootstrap, Search.NOTHING))
          .isBetween(Duration.ofSeconds(209), Duration.ofSeconds(391));
    }
  }

  @Test
  void isolatedNodeKeepsShortInterval() {
    var bootstrap = new Bootstrap(List.of(), new SplittableRandom(1));
    for (int i = 0; i < 100; i++) {
      assertThat(resolve(bootstrap, Search.CLUSTER)).isLessThan(Duration.ofSeconds(27));
    }
  }

  @Test
  void missingBootstrapPeerKeepsIntervalAtTwoMinutes() {
    var bootstrap = new Bootstrap(List.of(), new SplittableRandom(1));
    for (int i = 0; i < Bootstrap.GROWING_ATTEMPTS; i++) {
      resolve(bootstrap, Search.NOTHING);
    }
    for (int i = 0; i < 100; i++) {
      assertThat(resolve(bootstrap, Search.BOOTSTRAP_PEER))
          .isBetween(Duration.ofSeconds(83), Duration.ofSeconds(157));
    }
  }

  @Test
  void fallsBackToPersistedMembersWithoutConfiguredAddresses() {
    var bootstrap = new Bootstrap(members(20), new SplittableRandom(1));
    var configured = List.of(new NodeAddress(0, 77, 1));
    assertThat(bootstrap.choose(configured)).isEqualTo(configured);
    assertThat(bootstrap.choose(List.of()))
        .hasSize(Bootstrap.PERSISTED_TARGETS_MAX)
        .doesNotHaveDuplicates()
        .allMatch(address -> address.low() < 20);
  }

  @Test
  void membersArePersistedOnlyIfChanged() {
    var persistence = new MemberPersistence(members(2));
    persistence.saveIfChanged(members(2), effects::add);
    assertThat(effects).isEmpty();
    persistence.saveIfChanged(members(3), effects::add);
    persistence.saveIfChanged(members(3), effects::add);
    assertThat(effects).containsExactly(new Effect.SaveMembers(members(3)));
  }

  @Test
  void largeClusterDelaysNewDistancesButNotNewStates() {
    List<PersistedMember> members = members(2 * MemberPersistence.MEMBERS_PER_SKIPPED_PERIOD);
    var persistence = new MemberPersistence(members);
    MemberUpdate first = members.getFirst().update();
    members.set(0, new PersistedMember(first, Duration.ofMillis(1)));

    persistence.saveIfDue(members, effects::add);
    persistence.saveIfDue(members, effects::add);
    assertThat(effects).isEmpty();
    persistence.saveIfDue(members, effects::add);
    assertThat(effects).containsExactly(new Effect.SaveMembers(members));

    members.set(0, new PersistedMember(new MemberUpdate(first.member(), 0, Liveness.DOWN), null));
    persistence.saveIfDue(members, effects::add);
    assertThat(effects).hasSize(2).last().isEqualTo(new Effect.SaveMembers(members));
  }
}
