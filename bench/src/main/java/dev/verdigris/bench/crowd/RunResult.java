package dev.verdigris.bench.crowd;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The results of one agent in one crowd.
///
/// @param notes sentences on what the agent learned and received
/// @param failure why the run ended early; null if it did not
record RunResult(
    int members,
    boolean isBaseline,
    List<PhaseResult> phases,
    List<String> notes,
    @Nullable String failure) {
  static String nameOf(int members, boolean isBaseline) {
    return members + (isBaseline ? "-baseline" : "");
  }

  String name() {
    return nameOf(members, isBaseline);
  }

  @Nullable PhaseResult idle() {
    return phases.stream().filter(result -> result.phase() == Phase.IDLE).findAny().orElse(null);
  }
}
