package dev.verdigris.swim;

/// The mutable counters behind [SwimStats].
final class SwimCounters {
  long ups;
  long suspicions;
  long accusations;
  long downs;
  long verdicts;
  long refutations;
  long rejoins;
  long pauses;
  long otherCluster;
  long implausible;

  SwimStats stats(
      Members members,
      LocalHealthMultiplier health,
      Dissemination dissemination,
      FlapDamping damping) {
    int suspected = members.suspectedCount();
    return new SwimStats(
        members.activeCount() - suspected,
        suspected,
        members.downCount(),
        members.failedCount(),
        ups,
        suspicions,
        accusations,
        downs,
        verdicts,
        refutations,
        rejoins,
        pauses,
        health.score(),
        dissemination.size(),
        dissemination.dropped(),
        damping.suppressedCount(),
        members.rejected(),
        otherCluster,
        implausible);
  }
}
