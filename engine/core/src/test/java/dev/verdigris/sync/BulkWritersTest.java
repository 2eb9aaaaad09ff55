package dev.verdigris.sync;

import static dev.verdigris.model.Samples.actor;
import static dev.verdigris.model.Samples.completeVersion;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Change;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.Dependencies;
import dev.verdigris.model.RangeSet;
import dev.verdigris.model.Seq;
import dev.verdigris.model.SeqRange;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.SyncState;
import dev.verdigris.time.Moment;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class BulkWritersTest {
  private static final ActorId A = actor(1);

  private final BulkWriters writers = new BulkWriters();
  private Moment now = Moment.START;

  @Test
  void writerWithoutBulkDataHasNoBacklog() {
    small(completeVersion(A, 2));

    assertThat(backlog(3)).isEqualTo(Dependencies.NONE);
  }

  @Test
  void backlogIsEverythingButTheSmallChanges() {
    bulk(A, 2);
    small(completeVersion(A, 4));

    assertThat(backlog(6).get(A)).isEqualTo(RangeSet.ofBounds(1, 3, 5, 6));
  }

  @Test
  void versionIsSmallOnlyIfAllItsChunksAre() {
    bulk(A, 1);
    for (int seq = 0; seq < 3; seq++) {
      small(chunkOfThree(2, seq, "service"));
    }
    for (int seq = 0; seq < 3; seq++) {
      small(chunkOfThree(3, seq, seq == 1 ? Changeset.SCHEMA_TABLE : "service"));
    }
    small(chunkOfThree(4, 2, "service"));

    assertThat(backlog(4).get(A)).isEqualTo(RangeSet.ofBounds(1, 1, 3, 4));
  }

  @Test
  void backlogExpiresAfterTheLastBulkData() {
    bulk(A, 1);
    now = now.plus(BulkWriters.RETENTION);
    assertThat(backlog(1).isEmpty()).isFalse();

    now = now.plus(BulkWriters.RETENTION);

    assertThat(backlog(1).isEmpty()).isTrue();
  }

  @Test
  void oldestWriterIsEvictedAtTheLimit() {
    for (int number = 1; number <= BulkWriters.WRITERS_MAX + 1; number++) {
      bulk(actor(number), 1);
    }

    assertThat(backlog(1).versions()).hasSize(BulkWriters.WRITERS_MAX).doesNotContainKey(A);
  }

  @Test
  void oldestSmallChangesAndWritersYieldAtTheLimitsOfRanges() {
    long head = 2L * (BulkWriters.SMALL_RANGES_MAX + 1);
    for (int number = 1; number <= 5; number++) {
      bulk(actor(number), 1);
      for (long version = 2; version <= head; version += 2) {
        small(completeVersion(actor(number), version));
      }
    }

    Dependencies backlog = backlog(head);

    assertThat(backlog.isTooLarge()).isFalse();
    assertThat(backlog.versions()).doesNotContainKey(A);
    assertThat(backlog.get(actor(5)).ranges()).first().isEqualTo(new RangeSet.Range(1, 3));
  }

  private void bulk(ActorId writer, long version) {
    writers.onBroadcast(completeVersion(writer, version), true, now);
  }

  private void small(Changeset.Full chunk) {
    writers.onBroadcast(chunk, false, now);
  }

  private static Changeset.Full chunkOfThree(long version, int number, String table) {
    var seq = new Seq(number);
    Change sample = completeVersion(A, version).changes().getFirst();
    var change =
        new Change(
            table,
            sample.key(),
            sample.column(),
            sample.value(),
            sample.columnVersion(),
            sample.causalLength(),
            seq);
    return new Changeset.Full(
        A,
        new DbVersion(version),
        List.of(change),
        new SeqRange(seq, seq),
        new Seq(2),
        Timestamp.ZERO);
  }

  /// Returns the backlog of a state in which every writer has the versions up to `head`.
  private Dependencies backlog(long head) {
    var versions =
        new ActorVersions(new DbVersion(head), RangeSet.EMPTY, Collections.emptyNavigableMap());
    var actors = new TreeMap<ActorId, ActorVersions>();
    for (int number = 1; number <= BulkWriters.WRITERS_MAX + 1; number++) {
      actors.put(actor(number), versions);
    }
    return writers.backlogOf(new SyncState(actors), now);
  }
}
