package dev.verdigris.position;

import dev.verdigris.model.ActorGroup;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.Epoch;
import dev.verdigris.model.Position;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.ReleaseMark;
import dev.verdigris.time.Moment;
import dev.verdigris.versionvector.VersionVectorView;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Finds the live members that run a release before 0.3.0, which must not share a cluster with this one.
///
/// No message of those releases has a release number. A member of 0.1.0 lacks the [ReleaseMark].
/// One of 0.2.0 differs from 0.3.0 in that it acknowledges a position, but not a
/// [range][Position#from] within it. Telling these two apart takes an epoch with two versions.
final class ReleaseCheck {
  /// A question is repeated because an acknowledgment may be lost. It makes 0.2.0 sync early.
  static final Duration REPEAT_PERIOD = Duration.ofSeconds(30);

  private static final class Question {
    private final Position whole;
    private final Position range;
    private Moment askedAt;
    private boolean hasWhole;
    private boolean hasRange;

    private Question(Position whole, Moment now) {
      this.whole = whole;
      range = whole.from(whole.version());
      askedAt = now;
    }
  }

  private final ClusterView cluster;
  private final VersionVectorView versions;
  private final Sender sender;

  /// A member that restarts has another identity. Those that are not live go with the next question.
  private final Map<Identity, Question> questions = new HashMap<>();

  ReleaseCheck(ClusterView cluster, VersionVectorView versions, Sender sender) {
    this.cluster = cluster;
    this.versions = versions;
    this.sender = sender;
  }

  void ask(ActorId peer, Moment now) {
    List<Identity> live = cluster.liveIdentities();
    questions.keySet().retainAll(new HashSet<>(live));
    for (Identity member : live) {
      if (member.actor().equals(peer) && isDue(member, now)) {
        Question question =
            questions.computeIfAbsent(
                member, _ -> secondVersion().map(whole -> new Question(whole, now)).orElse(null));
        if (question != null) {
          question.askedAt = now;
          sender.requestAck(member.address(), question.range);
          sender.requestAck(member.address(), question.whole);
        }
      }
    }
  }

  private boolean isDue(Identity member, Moment now) {
    Question asked = questions.get(member);
    return asked == null
        || (!asked.hasRange && now.since(asked.askedAt).compareTo(REPEAT_PERIOD) >= 0);
  }

  /// Returns the second version of some epoch. A node that has dropped epochs of an actor confirms any
  /// range of that actor.
  private Optional<Position> secondVersion() {
    return versions.records().stream(ActorGroup.ALL)
        .filter(record -> record.epochs().size() < Epoch.PER_ACTOR_MAX)
        .flatMap(record -> record.epochs().stream())
        .filter(epoch -> epoch.last() > epoch.first())
        .findFirst()
        .map(epoch -> new Position(epoch.actor(), epoch.id(), epoch.first() + 1));
  }

  void onAck(Identity from, List<Position> positions) {
    Question asked = questions.get(from);
    if (asked != null) {
      asked.hasWhole |= positions.contains(asked.whole);
      asked.hasRange |= positions.contains(asked.range);
    }
  }

  List<Identity> outdated() {
    return cluster.liveIdentities().stream().filter(this::isOutdated).toList();
  }

  private boolean isOutdated(Identity member) {
    Question asked = questions.get(member);
    return !ReleaseMark.isOn(member.generation())
        || (asked != null && asked.hasWhole && !asked.hasRange);
  }
}
