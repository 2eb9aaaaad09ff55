package dev.verdigris.stability;

import dev.verdigris.model.ActorId;
import dev.verdigris.protocol.Quorum;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Decides whether this node is on the side that may advance the tombstone GC watermarks, by dynamic
/// voting. `docs/adr/0103-collect-on-the-side-with-the-majority.md` has the rules. Times are in seconds.
final class QuorumTracker {
  /// A member must be up or down for this share of the slack, 10 minutes by default, to join or leave
  /// the voters. That is long enough to detect all losses of one event, which are then judged together.
  private static final int SETTLE_PERIODS_PER_SLACK = 144;

  private Quorum quorum;
  private Set<ActorId> signers = Collections.emptySet();

  /// How long each voter has been down, and each other member has been up.
  private final TreeMap<ActorId, Duration> changingFor = new TreeMap<>();

  /// Whether the quorum was up at the last tick; null before the first.
  private @Nullable Boolean wasUp;

  QuorumTracker(Quorum stored) {
    quorum = stored;
  }

  Quorum quorum() {
    return quorum;
  }

  boolean isUp() {
    return Boolean.TRUE.equals(wasUp);
  }

  /// Returns for how long the quorum has been down; 0 if that is not known yet.
  long downFor(long now) {
    return Boolean.FALSE.equals(wasUp) && quorum.exists()
        ? Math.max(0, now - quorum.confirmedAt())
        : 0;
  }

  void setSigners(Set<ActorId> actors) {
    signers = new LinkedHashSet<>(actors);
  }

  void found(Collection<ActorId> voters, int up, long now) {
    quorum = new Quorum(Math.max(now, 1), now, now, up, List.copyOf(voters));
  }

  void clear() {
    quorum = Quorum.NONE;
    wasUp = null;
  }

  /// Returns whether a node with the second quorum must take over the first.
  static boolean prevails(
      Quorum first, long secondFoundedAt, long secondConfirmedAt, Duration slack) {
    return first.exists()
        && (first.foundedAt() == secondFoundedAt
            ? first.confirmedAt() - secondConfirmedAt > slack.toSeconds() / SETTLE_PERIODS_PER_SLACK
            : secondFoundedAt == 0 || first.foundedAt() < secondFoundedAt);
  }

  /// Takes over a peer's quorum if it prevails, and returns whether it did.
  boolean adopt(Quorum other, long now, Duration slack) {
    if (other.confirmedAt() > now + slack.toSeconds()
        || !prevails(other, quorum.foundedAt(), quorum.confirmedAt(), slack)) {
      return false;
    }
    long size =
        other.foundedAt() == quorum.foundedAt()
            ? other.size()
            : Math.max(other.size(), quorum.size());
    quorum =
        new Quorum(other.foundedAt(), other.confirmedAt(), other.since(), size, other.voters());
    return true;
  }

  /// Drops a voter that does not count as a failure.
  ///
  /// @param shrinks whether the fleet is known to be smaller for good
  void drop(ActorId voter, boolean shrinks) {
    if (quorum.isVoter(voter)) {
      var rest = new ArrayList<>(quorum.voters());
      rest.remove(voter);
      setVoters(rest, Math.max(0, quorum.size() - (shrinks ? 1 : 0)));
    }
  }

  /// Records that the fleet has one host less.
  void shrink() {
    setVoters(quorum.voters(), Math.max(0, quorum.size() - 1));
  }

  /// Keeps the GC watermark from advancing for some seconds, at most for the retention.
  void pause(long now, long seconds, long retention) {
    long since = Math.max(quorum.since(), now - Math.max(0, retention - seconds));
    quorum =
        new Quorum(quorum.foundedAt(), quorum.confirmedAt(), since, quorum.size(), quorum.voters());
  }

  private void setVoters(Collection<ActorId> voters, long size) {
    quorum =
        new Quorum(
            quorum.foundedAt(), quorum.confirmedAt(), quorum.since(), size, List.copyOf(voters));
  }

  /// Takes a vote.
  ///
  /// @param up the active members, including this node
  /// @param retention 0 if there is none
  /// @return the new voters
  List<ActorId> tick(
      SortedSet<ActorId> up, long now, Duration elapsed, Duration slack, long retention) {
    boolean hasMajority = quorum.exists() && hasMajority(up);
    var added = new ArrayList<ActorId>();
    var voters = new TreeSet<>(quorum.voters());
    var changing = new TreeSet<ActorId>();
    if (hasMajority) {
      up.stream().filter(member -> !quorum.isVoter(member)).forEach(changing::add);
      voters.stream().filter(voter -> !up.contains(voter)).forEach(changing::add);
    }
    changingFor.keySet().retainAll(changing);
    for (ActorId member : changing) {
      Duration duration =
          changingFor.compute(
              member, (_, before) -> before == null ? Duration.ZERO : before.plus(elapsed));
      if (duration.multipliedBy(SETTLE_PERIODS_PER_SLACK).compareTo(slack) >= 0) {
        changingFor.remove(member);
        if (!voters.remove(member)) {
          voters.add(member);
          added.add(member);
        }
      }
    }
    setVoters(voters, Math.max(quorum.size(), up.size()));

    long excess = 2L * up.size() - quorum.size();
    boolean isUpNow = hasMajority && (excess > 0 || excess == 0 && signerLead(signers, up) > 0);
    if (isUpNow) {
      confirm(now, isUp() ? elapsed.toSeconds() : 0, slack, retention);
    }
    wasUp = isUpNow;
    return added;
  }

  private boolean hasMajority(Set<ActorId> up) {
    long down = quorum.voters().stream().filter(voter -> !up.contains(voter)).count();
    long signerLead = signerLead(quorum.voters(), up);
    return down == 0
        || (signerLead == 0
            ? 2 * down < quorum.voters().size()
            : signerLead > 0 && up.size() >= down);
  }

  /// Returns how many more of the signers among `actors` are up than down.
  private long signerLead(Collection<ActorId> actors, Set<ActorId> up) {
    return actors.stream()
        .filter(signers::contains)
        .mapToLong(signer -> up.contains(signer) ? 1 : -1)
        .sum();
  }

  /// Makes the members that are up the only voters, as an operator has decided.
  void reset(SortedSet<ActorId> up, long now, Duration slack, long retention) {
    if (!quorum.exists()) {
      found(up, up.size(), now);
    }
    setVoters(up, up.size());
    confirm(now, 0, slack, retention);
    wasUp = true;
  }

  /// After a long break, members get as long again to return, up to the retention.
  ///
  /// @param observed for how long before `now` this node has seen the quorum up
  private void confirm(long now, long observed, Duration slack, long retention) {
    long pause = now - quorum.confirmedAt() - observed;
    if (pause > slack.toSeconds()) {
      pause(now, pause, retention);
    }
    quorum =
        new Quorum(
            quorum.foundedAt(), now, Math.min(quorum.since(), now), quorum.size(), quorum.voters());
  }
}
