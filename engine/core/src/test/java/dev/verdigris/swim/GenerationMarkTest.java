package dev.verdigris.swim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ClusterId;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.ReleaseMark;
import dev.verdigris.time.HybridClock;
import dev.verdigris.time.Moment;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class GenerationMarkTest {
  @Test
  void markedGenerationIsLessThanAMillisecondBeforeItsTime() {
    for (long offset = 0; offset < 1 << 22; offset += 9_973) {
      var time = new Timestamp((1_798_761_600L << 32) + offset);
      Timestamp marked = ReleaseMark.atOrBefore(time);
      assertThat(ReleaseMark.isOn(marked)).isTrue();
      assertThat(time.ntp64() - marked.ntp64()).isBetween(0L, (1L << 32) / 1_000);
    }
  }

  @Test
  void renewedIdentityKeepsTheMarkWhetherOrNotTheClockHasAdvanced() {
    var nanos = new AtomicLong(1_798_761_600_000_000_000L);
    var clock = new HybridClock(nanos::get);
    var member =
        new LocalMember(
            new Identity(
                new ActorId(1, 1),
                NodeAddress.of(new byte[] {127, 0, 0, 1}, 1),
                ReleaseMark.atOrBefore(clock.now()),
                ClusterId.DEFAULT),
            clock);
    for (long elapsed : new long[] {0, 0, 1_000_000_000}) {
      Identity before = member.identity();
      nanos.addAndGet(elapsed);
      member.renewIdentity(Moment.START);
      assertThat(member.identity().supersedes(before)).isTrue();
      assertThat(ReleaseMark.isOn(member.identity().generation())).isTrue();
    }
  }
}
