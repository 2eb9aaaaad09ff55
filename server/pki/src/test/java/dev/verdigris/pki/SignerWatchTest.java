package dev.verdigris.pki;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.node.status.NodeProblem;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SignerWatchTest {
  private final SignerWatch watch = new SignerWatch();
  private Fleet fleet;
  private Fleet.Host member;

  @BeforeEach
  void createCluster(@TempDir Path directory) throws Exception {
    fleet = new Fleet(directory);
    member = fleet.join("member", Fleet.ONCE).start();
  }

  @Test
  void lossOfTheLastSignerIsReportedWithTheFirstExpiryOfARunningNode() throws Exception {
    Fleet.Host second = fleet.join("second", Fleet.SIGNER).start();
    fleet.join("gone", Fleet.UNATTENDED).start().stop();
    fleet.advanceDays(1);
    fleet.join("unattended", Fleet.UNATTENDED).start();
    fleet.first.stop();
    assertThat(messagesAfter(Duration.ofHours(1))).isEmpty();

    second.stop();

    assertThat(messagesAfter(SignerWatch.GRACE_PERIOD.minusSeconds(1))).isEmpty();
    assertThat(messagesAfter(Duration.ofSeconds(1)))
        .singleElement()
        .asString()
        .contains("no signer is up (down: first, second)", "of unattended expires in 6 d 22 h");

    second.start();

    assertThat(messagesAfter(Duration.ZERO)).isEmpty();
  }

  @Test
  void failingRenewalIsReportedAlthoughASignerIsUp() {
    watch.recordFailedRenewal("member", fleet.now.plusSeconds(3_600), "timed out", fleet.now);

    assertThat(messagesAfter(Duration.ofMinutes(1)))
        .singleElement()
        .asString()
        .contains("timed out", "expires in 0 h 59 min");

    watch.clearFailedRenewal();

    assertThat(messagesAfter(Duration.ZERO)).isEmpty();
  }

  private List<String> messagesAfter(Duration time) {
    Roster roster = member.pki.roster();
    watch.update(roster, roster.named("member").getFirst(), fleet.now);
    fleet.now = fleet.now.plus(time);
    return watch.problems(fleet.now).stream().map(NodeProblem::message).toList();
  }
}
