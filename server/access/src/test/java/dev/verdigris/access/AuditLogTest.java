package dev.verdigris.access;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.access.AuditEvent.Action;
import dev.verdigris.access.AuditEvent.Target;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class AuditLogTest {

  private long now;

  @Test
  void busyUserIsLimitedVisiblyAndHidesNoOtherUser() {
    var log = new AuditLog(() -> now);
    var events = new ArrayList<AuditEvent>();
    var _ = log.addListener(events::add);
    Consumer<String> delete =
        user -> log.record(user, "::1", Action.DELETE_KEYS, Target.named("k"), "");

    for (int i = 0; i < 2 * AuditLog.EVENTS_MAX; i++) {
      delete.accept("robot");
    }
    delete.accept("alice");
    now += 60_000;
    delete.accept("robot");

    assertThat(
            events.stream()
                .skip(AuditLog.EVENTS_MAX)
                .map(each -> each.user() + " " + each.action().label()))
        .containsExactly("robot exceed_limit", "alice delete_keys", "robot delete_keys");
  }

  @Test
  void eventIsHiddenFromAUserWhoCannotReadItsTarget() {
    var keys = new AuditEvent(0, "alice", "::1", Action.DELETE_KEYS, Target.named("k"), "");
    var recovery = new AuditEvent(0, "alice", "::1", Action.RECOVER_KEYS, Target.named("k"), "");
    var service =
        new AuditEvent(0, "alice", "::1", Action.DEREGISTER, new Target("web", "a", "w1"), "");
    var keyReader =
        new Identity("bob", Role.READ, false, new Grants(List.of("discovery_kv"), List.of()));
    var stranger = new Identity("eve", Role.READ, false, null, new Policy(List.of()));

    assertThat(Stream.of(keys, recovery, service).filter(each -> each.isVisibleTo(keyReader)))
        .containsExactly(keys, recovery);
    assertThat(List.of(keys, recovery, service)).noneMatch(each -> each.isVisibleTo(stranger));
  }
}
