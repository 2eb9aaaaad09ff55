package dev.verdigris.discovery.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.healthprotocol.HostStatus;
import dev.verdigris.healthprotocol.HostStatus.Reboot;
import dev.verdigris.healthprotocol.HostStatus.Silence;
import dev.verdigris.healthprotocol.HostStatus.Standing;
import dev.verdigris.healthprotocol.OwnerStatus.Verdict;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ClusterId;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.Identity;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HostStatusJsonTest {
  private static final Identity MEMBER =
      new Identity(
          new ActorId(1, 1), new NodeAddress(-3, 2, 8787), new Timestamp(-7), new ClusterId(0));
  private static final HostStatusJson FIRST_RUN = new HostStatusJson(at(100), 1_000_000);

  @Test
  void laterProcessReadsTheTimesOnItsOwnClock() {
    var minuteLater = new HostStatusJson(at(5), 1_060_000);

    assertThat(minuteLater.read(FIRST_RUN.write(silentSince(90)), MEMBER.actor(), MEMBER.cluster()))
        .isEqualTo(silentSince(-65));
  }

  @Test
  void outageDoesNotBeginInTheFutureAfterTheClockWasSetBack() {
    var hourEarlier = new HostStatusJson(at(5), 1_000_000 - 3_600_000);

    assertThat(hourEarlier.read(FIRST_RUN.write(silentSince(90)), MEMBER.actor(), MEMBER.cluster()))
        .extracting(HostStatus::silence)
        .extracting(Silence::since)
        .isEqualTo(at(5));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "[]", "{\"verdict\": \"LATER\"}", "{\"ip\": \"0\"}"})
  void unreadableStatusCountsAsNone(String text) {
    assertThat(FIRST_RUN.read(text, MEMBER.actor(), MEMBER.cluster())).isNull();
  }

  private static HostStatus silentSince(int seconds) {
    return new HostStatus(
        MEMBER,
        "boot",
        Verdict.UNSUPERVISED,
        false,
        new Silence(
            at(seconds),
            Map.of("", at(seconds + 30)),
            Standing.BACKED,
            Map.of("web\"1", Standing.DROPPED)),
        new Reboot(at(seconds - 10), Set.of("m1")));
  }

  private static Moment at(int seconds) {
    return Moment.START.plus(Duration.ofSeconds(seconds));
  }
}
