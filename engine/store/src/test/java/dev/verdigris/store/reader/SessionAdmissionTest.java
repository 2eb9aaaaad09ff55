package dev.verdigris.store.reader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class SessionAdmissionTest {
  @Test
  void admitsOnlyTwoSessionsWhileThereIsNoMemory() {
    var hasMemory = new AtomicBoolean();
    var admission = new SessionAdmission(hasMemory::get);
    assertThat(admission.admit(() -> "first")).isEqualTo("first");
    assertThat(admission.admit(() -> "second")).isEqualTo("second");

    assertThatThrownBy(() -> admission.admit(() -> "third"))
        .hasMessageContaining("VERDIGRIS_MEMORY_LIMIT_MIB");

    admission.release();
    assertThat(admission.admit(() -> "second")).isEqualTo("second");
    hasMemory.set(true);
    assertThat(admission.admit(() -> "third")).isEqualTo("third");
  }
}
