package dev.verdigris.store.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.verdigris.store.IdempotencyKeys;
import dev.verdigris.store.IdempotencyKeys.Entry;
import dev.verdigris.store.IdempotencyKeys.Key;
import dev.verdigris.store.ProtectedNames;
import dev.verdigris.store.StoreException;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests how long idempotency keys are stored.
class IdempotencyKeysTest {
  private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");
  private static final Key KEY = new Key("ann", "k");
  private static final Entry ENTRY = new Entry("request", "result", null);

  private final ReplicaGroup group = new ReplicaGroup();
  private final Replica replica = group.open();

  @BeforeEach
  void saveFirstKey() {
    save(KEY, ENTRY, NOW);
  }

  @AfterEach
  void close() {
    group.close();
  }

  @Test
  void keyBelongsToItsUserAndExpires() {
    assertThat(find(KEY, NOW)).isEqualTo(ENTRY);
    assertThat(find(new Key("bob", "k"), NOW)).isNull();
    assertThat(find(KEY, NOW.plus(IdempotencyKeys.RETENTION))).isNull();
  }

  @Test
  void sizeLimitRejectsNewKeysUntilTheOldestMayBeDeleted() {
    var other = new Key("ann", "large");
    var large = new Entry("request", "r".repeat(IdempotencyKeys.RESULT_BYTES_MAX), null);
    save(other, large, NOW);
    // A row's ID is the total size so far. Raising it saves writing a gibibyte.
    long skipped = IdempotencyKeys.RECENT_BYTES_MAX - 2L * IdempotencyKeys.RESULT_BYTES_MAX;
    replica
        .connection()
        .exec(
            "UPDATE %s SET id = id + %d WHERE key = 'large'"
                .formatted(ProtectedNames.IDEMPOTENCY, skipped));
    save(other, large, NOW); // reaches the limit exactly

    assertThatExceptionOfType(StoreException.class)
        .isThrownBy(() -> save(other, large, NOW))
        .withMessageContaining("too many idempotency keys");
    assertThat(find(KEY, NOW)).isEqualTo(ENTRY);

    save(other, large, NOW.plus(IdempotencyKeys.RETENTION_MIN));
    assertThat(find(KEY, NOW)).isNull();
  }

  private void save(Key key, Entry entry, Instant now) {
    replica.transact(session -> {
      session.saveIdempotencyKey(key, entry, now);
      return key;
    });
  }

  private @Nullable Entry find(Key key, Instant now) {
    return replica
        .transact(session -> Optional.ofNullable(session.findIdempotencyKey(key, now)))
        .value()
        .orElse(null);
  }
}
