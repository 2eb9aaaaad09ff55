package dev.verdigris.fork;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.Change;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.Samples;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReissuerTest {
  private static final ActorId FORKED = Samples.actor(1);
  private static final ActorId NEW = Samples.actor(2);

  private final List<Changeset.Full> versions = new ArrayList<>();
  private final Reissuer reissuer = new Reissuer(NEW, versions::add);

  @Test
  void eachTransactionBecomesOneVersionWithItsChangesAndTimestamp() {
    reissuer.add(Samples.chunk(FORKED, 7, 0, 1, 3));
    reissuer.add(Samples.chunk(FORKED, 7, 2, 3, 3));
    reissuer.add(Samples.cleared(FORKED, 8, 8));
    reissuer.add(Samples.completeVersion(FORKED, 9));

    assertThat(reissuer.finish()).isEqualTo(new DbVersion(2));
    Changeset.Full original = Samples.chunk(FORKED, 7, 0, 3, 3);
    assertThat(versions).hasSize(2);
    assertThat(versions.getFirst())
        .isEqualTo(
            new Changeset.Full(
                NEW,
                new DbVersion(1),
                original.changes(),
                original.seqs(),
                original.lastSeq(),
                original.timestamp()));
  }

  @Test
  void hugeTransactionIsSplitIntoWholeVersions() {
    int rows = 200_000;
    for (int first = 0; first < rows; first += 1_000) {
      reissuer.add(Samples.chunk(FORKED, 1, first, first + 999, rows - 1));
    }
    reissuer.finish();
    assertThat(versions).hasSize(2).allMatch(Changeset.Full::coversWholeTransaction);
    assertThat(versions.stream().flatMap(v -> v.changes().stream()).map(Change::key).distinct())
        .hasSize(rows);
  }

  @Test
  void overwrittenVersionsCreateNoActor() {
    reissuer.add(Samples.cleared(FORKED, 1, 5));
    assertThat(reissuer.finish()).isEqualTo(DbVersion.ZERO);
    assertThat(versions).isEmpty();
  }
}
