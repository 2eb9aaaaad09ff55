package dev.verdigris.swim;

/// What has happened to one [Swim] so far, as in [SwimStats].
final class Counts {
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
      Members members, LocalHealthMultiplier health, Dissemination news, Damping damping) {
    int suspected = members.suspectedCount();
    return new SwimStats(
        members.activeCount() - suspected,
        suspected,
        members.downCount(),
        members.missedCount(),
        ups,
        suspicions,
        accusations,
        downs,
        verdicts,
        refutations,
        rejoins,
        pauses,
        health.score(),
        news.size(),
        news.dropped(),
        damping.heldBack(),
        members.refused(),
        otherCluster,
        implausible);
  }
}
