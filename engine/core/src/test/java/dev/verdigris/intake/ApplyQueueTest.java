package dev.verdigris.intake;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.Change;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.PackedKey;
import dev.verdigris.model.Seq;
import dev.verdigris.model.SeqRange;
import dev.verdigris.model.SqlValue;
import dev.verdigris.model.Timestamp;
import java.util.List;
import org.junit.jupiter.api.Test;

class ApplyQueueTest {
  private static final IntakeConfig LIMITS = new IntakeConfig(20_000, 1L << 30, 100, 1L << 20);

  private final ApplyQueue queue = new ApplyQueue();
  private long version;

  @Test
  void smallChangeOvertakesBacklogOfSmallChangesToAnotherTable() {
    for (int i = 0; i < 2_000; i++) {
      pushSmallChange("events");
    }
    Changeset route = pushSmallChange("routes");

    assertThat(countAppliedBefore(route)).isLessThan(200);
  }

  @Test
  void tableIsSmallAgainAfterItsBacklogIsApplied() {
    for (int i = 0; i < 2_000; i++) {
      pushSmallChange("routes");
    }
    countAppliedBefore(pushSmallChange("routes"));
    for (int i = 0; i < 2_000; i++) {
      pushSmallChange("events");
    }
    Changeset route = pushSmallChange("routes");

    assertThat(countAppliedBefore(route)).isLessThan(200);
  }

  private Changeset pushSmallChange(String table) {
    var key = PackedKey.pack(List.of(SqlValue.of(++version)));
    var change = new Change(table, key, "text", SqlValue.of("x".repeat(4_000)), 1, 1, Seq.ZERO);
    var changeset =
        new Changeset.Full(
            new ActorId(0, 1),
            new DbVersion(version),
            List.of(change),
            SeqRange.upTo(Seq.ZERO),
            Seq.ZERO,
            Timestamp.ZERO);
    queue.add(changeset, null, false);
    return changeset;
  }

  private int countAppliedBefore(Changeset awaited) {
    int count = 0;
    while (!queue.isEmpty()) {
      for (ApplyQueue.Item item : queue.takeBatch(LIMITS)) {
        if (item.changeset().equals(awaited)) {
          return count;
        }
        count++;
      }
    }
    throw new AssertionError("the changeset was not applied");
  }
}
