package dev.verdigris.healthprotocol;

import dev.verdigris.healthprotocol.HealthEntry.Finding;
import dev.verdigris.healthprotocol.HealthEntry.Observation;
import dev.verdigris.model.ActorId;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.List;

/// What the probers of an instance have found, taken together.
enum Evidence {
  /// No prober confirms the instance, but not all have reported, or there are none.
  INCOMPLETE,
  /// At least one prober confirms that the instance works.
  CONFIRMED,
  /// No prober confirms the instance, and at least one has seen it fail a check.
  FAILING,
  /// No prober reaches the instance.
  UNREACHABLE,
  /// The owner is silent, and no prober reaches the instance, or can confirm it any more.
  LOST;

  /// The failures of a prober that has just entered the ring are ignored for this long. It may
  /// return from the far side of a partition, and not have withdrawn its findings yet. Or it
  /// may return from a pause, so its confirmations do not outweigh a check that others see fail.
  static final Duration PROBATION = Duration.ofSeconds(5);

  static Evidence of(
      ActorId owner, String instance, List<ActorId> probers, Ring ring, Gossip gossip, Moment now) {
    int trusted = 0;
    int failed = 0;
    int lost = 0;
    boolean isFailing = false;
    boolean isConfirmedOnProbation = false;
    for (ActorId prober : probers) {
      HealthLog log = gossip.logOf(prober);
      Observation seen = log == null ? null : log.observation(owner, instance);
      Finding finding = seen == null ? Finding.WITHDRAWN : seen.finding();
      if (!prober.equals(ring.self().actor())
          && !now.isAfter(ring.enteredAt(prober).plus(PROBATION))) {
        isConfirmedOnProbation |= finding.confirms();
      } else if (finding.confirms()) {
        return CONFIRMED;
      } else {
        trusted++;
        failed += finding == Finding.WITHDRAWN ? 0 : 1;
        lost += finding == Finding.LOST || finding == Finding.EXPIRED ? 1 : 0;
        isFailing |= finding == Finding.FAILING;
      }
    }
    if (isConfirmedOnProbation && !isFailing) {
      return CONFIRMED;
    }
    if (trusted == 0 || failed < trusted) {
      return INCOMPLETE;
    }
    return isFailing ? FAILING : lost == trusted ? LOST : UNREACHABLE;
  }
}
