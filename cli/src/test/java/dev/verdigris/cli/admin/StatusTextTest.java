package dev.verdigris.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.admin.HealthReply;
import dev.verdigris.admin.LagReply;
import dev.verdigris.admin.ProblemReply;
import java.util.List;
import org.junit.jupiter.api.Test;

class StatusTextTest {
  @Test
  void unhealthyNodeShowsItsProblemsAndWhereToLookNext() {
    var health =
        new HealthReply(
            new HealthReply.Condition("unwell", "today", "full", 3L << 19, true),
            new HealthReply.Members(1, 0, 2),
            new LagReply.Total(12, 3.4, 1, 1),
            1,
            List.of(new ProblemReply("disk_failing", true, "today", "the disk is full")));

    assertThat(StatusText.of(health))
        .isEqualTo(
            """
            Health        unhealthy, with 1 problem; see `verdigris doctor`
            Problem       the disk is full (disk_failing)
            Peers         1 alive, 2 down; see `verdigris members`
            Lag           12 transactions missing for 3 s; 1 changeset queued
            Disk          1.5 MiB free\
            """);
  }
}
