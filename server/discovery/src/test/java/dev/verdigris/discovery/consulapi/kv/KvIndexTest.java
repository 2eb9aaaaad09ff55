package dev.verdigris.discovery.consulapi.kv;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class KvIndexTest {
  private static final KeyRange APP = new KeyRange("app/", true);

  private final KvIndex index = new KvIndex(new AtomicLong()::incrementAndGet);

  private void put(String key, long fingerprint) {
    index.update(KeyRange.of(key), Map.of(key, fingerprint));
  }

  @Test
  void notifiesOnlyTheWatchersOfAChangedKey() {
    put("app/ab", 1);
    var notified = new ArrayList<KeyRange>();
    List<KeyRange> affected =
        List.of(KeyRange.of("app/a"), new KeyRange("app/a", true), APP, KeyRange.ALL);
    var all = new ArrayList<>(affected);
    all.addAll(List.of(KeyRange.of("app/"), new KeyRange("app/ab", true), KeyRange.of("b")));
    all.forEach(range -> index.watch(range, () -> notified.add(range)));
    put("app/a", 1);
    put("app/a", 1);
    assertThat(notified).containsExactlyInAnyOrderElementsOf(affected);
  }

  @Test
  void indexOfAPrefixGrowsOnlyWithItsOwnKeys() {
    put("app/a", 1);
    put("app/b", 1);
    long before = index.index(APP);
    put("app0", 1);
    put("app", 1);
    assertThat(index.index(APP)).isEqualTo(before);
    index.update(KeyRange.of("app/a"), Map.of());
    assertThat(index.index(APP)).isGreaterThan(before);
    assertThat(index.index(KeyRange.of("app/b"))).isEqualTo(before);
  }

  @Test
  void prefixFollowsTheWholeStoreOnlyWhileItIsEmpty() {
    long initial = index.index(APP);
    put("other", 1);
    assertThat(index.index(APP)).isGreaterThan(initial);

    var notifications = new AtomicLong();
    index.watch(APP, notifications::incrementAndGet);
    put("other", 2);
    put("app/a", 1);
    assertThat(notifications).hasValue(2);
    put("other", 3);
    assertThat(notifications).hasValue(2);
  }

  @Test
  void indexStillGrowsWhenDeletionsAreForgotten() {
    var keys = new HashMap<String, Long>();
    for (int i = 0; i <= KvIndex.DELETIONS_MAX; i++) {
      keys.put("app/" + i, 1L);
    }
    index.update(KeyRange.ALL, keys);
    long before = index.index(APP);
    index.update(APP, Map.of());
    assertThat(index.size()).isZero();
    assertThat(index.index(APP)).isGreaterThan(before);
    assertThat(index.index(KeyRange.of("app/1"))).isGreaterThan(before);
  }
}
