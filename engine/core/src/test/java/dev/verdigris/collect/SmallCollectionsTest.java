package dev.verdigris.collect;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class SmallCollectionsTest {
  @Test
  void mapIteratesLikeOneThatWasAllocatedAtTheStart() {
    List<Supplier<Map<Integer, Integer>>> factories =
        List.of(
            HashMap::new,
            () -> HashMap.newHashMap(1),
            LinkedHashMap::new,
            ConcurrentSkipListMap::new);
    var random = new SplittableRandom(1);
    for (int run = 0; run < 200; run++) {
      var factory = factories.get(run % factories.size());
      Map<Integer, Integer> expected = factory.get();
      Map<Integer, Integer> actual = Collections.emptyMap();
      int keys = 1 + random.nextInt(30);
      for (int step = 0; step < 60; step++) {
        int key = 6 * random.nextInt(keys);
        if (random.nextBoolean()) {
          expected.put(key, step);
          actual = SmallCollections.with(actual, key, step, factory);
        } else {
          expected.remove(key);
          actual = SmallCollections.without(actual, key);
        }
        assertThat(List.copyOf(actual.entrySet())).isEqualTo(List.copyOf(expected.entrySet()));
      }
    }
  }

  @Test
  void mapWithOneKeyIsNotAllocatedByTheFactory() {
    Supplier<Map<String, Integer>> factory =
        () -> {
          throw new AssertionError("allocated");
        };
    Map<String, Integer> map = SmallCollections.with(Collections.emptyMap(), "a", 1, factory);

    assertThat(SmallCollections.with(map, "a", 2, factory)).isEqualTo(Map.of("a", 2));
  }

  @Test
  void setIsAllocatedOnce() {
    Set<String> set = SmallCollections.writable(Collections.<String>emptySet(), LinkedHashSet::new);
    set.add("a");

    assertThat(SmallCollections.writable(set, LinkedHashSet::new)).isSameAs(set);
  }
}
