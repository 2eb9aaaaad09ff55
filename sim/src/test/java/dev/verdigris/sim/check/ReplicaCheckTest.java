package dev.verdigris.sim.check;

import static dev.verdigris.sim.check.ModelReplicaTest.A;
import static dev.verdigris.sim.check.ModelReplicaTest.B;
import static dev.verdigris.sim.check.ModelReplicaTest.ROW;
import static dev.verdigris.sim.check.ModelReplicaTest.cell;
import static dev.verdigris.sim.check.ModelReplicaTest.row;
import static dev.verdigris.sim.check.ModelReplicaTest.wrote;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.InvariantViolationError;
import dev.verdigris.model.RangeSet;
import dev.verdigris.model.SqlValue;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ReplicaCheckTest {
  private final ModelReplica model = new ModelReplica();
  private final TreeMap<ActorId, ActorVersions> versionVector = new TreeMap<>();
  private final TreeMap<RowKey, SortedMap<String, SqlValue>> rows = new TreeMap<>();

  @Test
  void acceptsAppliedVersionWithItsRow() {
    model.merge(wrote(A, 1, cell("name", "one", 1, 1)));
    markApplied(A, 1);
    putRow("one");
    assertThatCode(this::check).doesNotThrowAnyException();
  }

  @Test
  void acceptsMissingVersionOnlyBeforeConvergence() {
    model.merge(wrote(A, 1, cell("name", "one", 1, 1)));
    assertThatCode(this::check).doesNotThrowAnyException();
    assertThatThrownBy(() -> ReplicaCheck.checkConverged(replicaState(), model))
        .isInstanceOf(InvariantViolationError.class)
        .hasMessageContaining("is missing");
  }

  @Test
  void detectsAppliedVersionWithMissingRow() {
    model.merge(wrote(A, 1, cell("name", "one", 1, 1)));
    markApplied(A, 1);
    assertThatThrownBy(this::check)
        .isInstanceOf(InvariantViolationError.class)
        .hasMessageContaining("shows")
        .hasMessageContaining("absent");
  }

  @Test
  void acceptsMissingValueThatWasOverwritten() {
    model.merge(wrote(A, 1, cell("name", "one", 1, 1)));
    model.merge(wrote(B, 1, cell("name", "two", 2, 1)));
    markApplied(A, 1);
    assertThatCode(this::check).doesNotThrowAnyException();
  }

  @Test
  void detectsRowVisibleAfterAppliedDeletion() {
    model.merge(wrote(A, 1, cell("name", "one", 1, 1)));
    model.merge(wrote(B, 1, row(2)));
    markApplied(A, 1);
    markApplied(B, 1);
    putRow("one");
    assertThatThrownBy(this::check)
        .isInstanceOf(InvariantViolationError.class)
        .hasMessageContaining("still shows");
  }

  @Test
  void detectsRowWithoutAppliedVersion() {
    model.merge(wrote(A, 1, cell("name", "one", 1, 1)));
    putRow("one");
    assertThatThrownBy(this::check)
        .isInstanceOf(InvariantViolationError.class)
        .hasMessageContaining("has applied none of the versions");
  }

  @Test
  void detectsRowThatWasNeverWritten() {
    putRow("from nowhere");
    assertThatThrownBy(this::check)
        .isInstanceOf(InvariantViolationError.class)
        .hasMessageContaining("never written");
  }

  private void markApplied(ActorId actor, long version) {
    versionVector.put(
        actor,
        new ActorVersions(new DbVersion(version), RangeSet.EMPTY, Collections.emptyNavigableMap()));
  }

  private void putRow(String name) {
    rows.put(ROW, new TreeMap<>(Map.of("name", SqlValue.of(name))));
  }

  private void check() {
    ReplicaCheck.checkAlways(replicaState(), model);
  }

  private ReplicaState replicaState() {
    return new ReplicaState("node", versionVector, rows);
  }
}
