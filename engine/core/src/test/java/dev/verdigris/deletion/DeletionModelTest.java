package dev.verdigris.deletion;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.deletion.DeletionModel.Design;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class DeletionModelTest {
  private static final int STEPS = Integer.getInteger("verdigris.core.model-steps", 5);

  @Test
  void comparisonBySurvivingWritesBreaksNoRule() {
    assertThat(new DeletionModel(Design.BY_SURVIVING_WRITES).findViolation(STEPS)).isEmpty();
  }

  /// A peer can have received the insert as a cleared version, and not yet the update that cleared it.
  @Test
  @Tag("extended")
  void comparisonByTheCreatingVersionLosesAWrite() {
    assertThat(new DeletionModel(Design.BY_CREATING_VERSION).findViolation(STEPS).orElseThrow())
        .startsWith("a write is lost");
  }

  @Test
  void collectionByAgeAloneRevivesRows() {
    assertThat(new DeletionModel(Design.NO_COMPARISON).findViolation(STEPS).orElseThrow())
        .startsWith("a deleted row returns");
  }
}
