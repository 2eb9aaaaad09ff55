package dev.verdigris.swim;

import dev.verdigris.model.ActorId;
import java.util.List;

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
      List<ActorId> removed,
      LocalHealthMultiplier health,
      Dissemination dissemination,
      FlapDamping damping) {
    int suspected = members.suspectedCount();
    int down = members.downCount();
    int failed = members.failedCount();
    for (ActorId actor : removed) {
      Member member = members.find(actor);
      if (member != null && !member.isActive()) {
        down--;
        failed -= member.isExpected() ? 1 : 0;
      }
    }
    return new SwimStats(
        members.activeCount() - suspected,
        suspected,
        down,
        failed,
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
        damping.dampedCount(),
        members.rejected(),
        otherCluster,
        implausible);
  }
}
