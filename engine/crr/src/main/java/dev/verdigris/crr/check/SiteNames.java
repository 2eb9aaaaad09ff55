package dev.verdigris.crr.check;

import java.util.HashMap;
import java.util.Map;

/// Maps site ordinals to the actor names that appear in findings.
final class SiteNames {
  private final Map<Long, String> byOrdinal = new HashMap<>();

  void add(long ordinal, String name) {
    byOrdinal.put(ordinal, name);
  }

  boolean isKnown(long ordinal) {
    return byOrdinal.containsKey(ordinal);
  }

  String of(long ordinal) {
    String name = byOrdinal.get(ordinal);
    return name != null ? name : "number " + ordinal;
  }

  long count() {
    return byOrdinal.size();
  }
}
