package dev.verdigris.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AdvisoryLocksTest {
  private final PostgresNode node = new PostgresNode();

  @AfterEach
  void close() {
    node.close();
  }

  private static boolean returnsTrue(WireClient client, String sql) {
    return client.query("SELECT " + sql).contains("D(t)");
  }

  @Test
  void sessionLockIsExclusiveUntilReleasedOrDisconnected() {
    try (WireClient other = WireClient.logIn(node.port(), "write")) {
      try (WireClient one = WireClient.logIn(node.port(), "write")) {
        assertThat(returnsTrue(one, "pg_try_advisory_lock(7)")).isTrue();
        assertThat(returnsTrue(one, "pg_try_advisory_lock(7)")).isTrue();
        assertThat(returnsTrue(other, "pg_try_advisory_lock(7)")).isFalse();
        assertThat(returnsTrue(other, "pg_try_advisory_lock(0, 7)")).isTrue();
        assertThat(returnsTrue(one, "pg_advisory_unlock(7)")).isTrue();
        assertThat(returnsTrue(other, "pg_try_advisory_lock(7)")).isFalse();
        assertThat(returnsTrue(other, "pg_advisory_unlock(7)")).isFalse();
      }
      assertThat(other.query("SELECT pg_advisory_lock(7)")).contains("C SELECT 1");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"SELECT pg_advisory_unlock_all()", "DISCARD ALL"})
  void resettingTheSessionReleasesItsLocks(String reset) {
    try (WireClient one = WireClient.logIn(node.port(), "write");
        WireClient other = WireClient.logIn(node.port(), "write")) {
      one.query("SELECT pg_advisory_lock(7), pg_advisory_lock(7)");
      assertThat(returnsTrue(other, "pg_try_advisory_lock(7)")).isFalse();
      one.query(reset);
      assertThat(returnsTrue(other, "pg_try_advisory_lock(7)")).isTrue();
      assertThat(returnsTrue(one, "pg_advisory_unlock(7)")).isFalse();
    }
  }

  @Test
  void transactionLockIsReleasedOnCommit() {
    try (WireClient one = WireClient.logIn(node.port(), "write");
        WireClient other = WireClient.logIn(node.port(), "write")) {
      one.query("BEGIN");
      assertThat(returnsTrue(one, "pg_try_advisory_xact_lock(7)")).isTrue();
      assertThat(returnsTrue(other, "pg_try_advisory_xact_lock(7)")).isFalse();
      one.query("COMMIT");
      assertThat(returnsTrue(other, "pg_try_advisory_xact_lock(7)")).isTrue();
    }
  }
}
