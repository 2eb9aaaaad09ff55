package dev.verdigris.crr.versions;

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
import dev.verdigris.model.VersionRange;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ChunksTest {
  private static final ActorId ONE = new ActorId(0, 1);
  private static final ActorId OTHER = new ActorId(0, 2);
  private static final long LAST = 5;

  @Test
  void joinsAdjacentChunksThatCoverAVersion() {
    Changeset cleared = new Changeset.Cleared(ONE, VersionRange.single(new DbVersion(9)));
    assertThat(
            Chunks.joinCompleteVersions(
                List.of(
                    chunk(1, 0, 1),
                    chunk(2, 0, 1),
                    chunk(2, 2, 2),
                    chunk(2, 3, LAST),
                    cleared,
                    chunk(3, 0, 4),
                    chunk(3, LAST, LAST),
                    chunk(4, 0, 3))))
        .containsExactly(
            chunk(1, 0, 1), chunk(2, 0, LAST), cleared, chunk(3, 0, LAST), chunk(4, 0, 3));
  }

  @Test
  void leavesIncompleteOrUnorderedChunksUnchanged() {
    List<List<Changeset>> batches =
        List.of(
            List.of(chunk(1, 0, 1), chunk(1, 3, LAST)),
            List.of(chunk(1, 1, 2), chunk(1, 3, LAST)),
            List.of(chunk(1, 3, LAST), chunk(1, 0, 2)),
            List.of(chunk(1, 0, 3), chunk(1, 3, LAST)),
            List.of(chunk(1, 0, 2), chunk(2, 3, LAST)),
            List.of(chunk(1, 0, 2), chunk(2, 0, LAST), chunk(1, 3, LAST)),
            List.of(chunk(1, 0, 2), chunk(OTHER, 1, 3, LAST, LAST)),
            List.of(chunk(1, 0, 2), chunk(ONE, 1, 3, LAST - 1, LAST - 1)));
    for (List<Changeset> batch : batches) {
      assertThat(Chunks.joinCompleteVersions(batch)).isEqualTo(batch);
    }
  }

  private static Changeset chunk(long version, long from, long to) {
    return chunk(ONE, version, from, to, LAST);
  }

  private static Changeset chunk(ActorId actor, long version, long from, long to, long last) {
    List<Change> changes =
        LongStream.rangeClosed(from, to)
            .mapToObj(row ->
                new Change(
                    "t",
                    PackedKey.pack(List.of(SqlValue.of(row))),
                    "a",
                    SqlValue.NULL,
                    1,
                    1,
                    new Seq(row)))
            .toList();
    return new Changeset.Full(
        actor,
        new DbVersion(version),
        changes,
        SeqRange.of(from, to),
        new Seq(last),
        new Timestamp(version));
  }
}
