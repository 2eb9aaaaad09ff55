package dev.verdigris.bench.crowd;

import dev.verdigris.healthprotocol.HealthPacket;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Change;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.Epoch;
import dev.verdigris.model.RangeSet;
import dev.verdigris.model.Seq;
import dev.verdigris.model.SeqRange;
import dev.verdigris.model.Timestamp;
import dev.verdigris.protocol.Need;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// The database of all members: their changesets and health announcements, and the number of the
/// agent's last version. It has no rows. Not thread-safe.
final class SharedStore {
  private record Commit(ActorId actor, ActorVersions versions) {}

  private final Map<ActorId, List<Changeset.Full>> changesets = new HashMap<>();
  private final List<Commit> commits = new ArrayList<>();
  private final Set<Epoch> agentEpochs = new LinkedHashSet<>();
  private final List<HealthPacket.Delta> announcements = new ArrayList<>();
  private DbVersion agentHead = DbVersion.ZERO;

  /// Returns the entry of a version vector that has every version up to `head`.
  static ActorVersions upTo(DbVersion head) {
    return new ActorVersions(head, RangeSet.EMPTY, new TreeMap<>());
  }

  /// Stores a member's next transaction.
  Changeset.Full commit(ActorId member, List<Change> changes, Timestamp now) {
    List<Changeset.Full> own = changesets.computeIfAbsent(member, _ -> new ArrayList<>());
    var version = new DbVersion(own.size() + 1L);
    Seq last = changes.getLast().seq();
    own.add(new Changeset.Full(member, version, changes, SeqRange.of(0, last.value()), last, now));
    commits.add(new Commit(member, upTo(version)));
    return own.getLast();
  }

  /// Stores what a member has received, and returns the changeset's last version.
  DbVersion apply(Changeset changeset) {
    DbVersion version =
        switch (changeset) {
          case Changeset.Full full -> full.version();
          case Changeset.Cleared cleared -> cleared.versions().last();
        };
    if (!changesets.containsKey(changeset.actor())) {
      addAgentVersions(changeset.actor(), version);
    }
    return version;
  }

  /// Stores all versions of the agent up to `head`.
  void addAgentVersions(ActorId agent, DbVersion head) {
    if (head.isAfter(agentHead)) {
      agentHead = head;
      commits.add(new Commit(agent, upTo(head)));
    }
  }

  void addAgentEpochs(List<Epoch> epochs) {
    agentEpochs.addAll(epochs);
  }

  List<Epoch> agentEpochs() {
    return List.copyOf(agentEpochs);
  }

  /// Ignores a repetition, because a member sends each announcement to several relays.
  void addAnnouncement(HealthPacket.Delta delta) {
    if (announcements.isEmpty() || !announcements.getLast().equals(delta)) {
      announcements.add(delta);
    }
  }

  List<HealthPacket.Delta> announcementsSince(int count) {
    return List.copyOf(announcements.subList(count, announcements.size()));
  }

  int commitCount() {
    return commits.size();
  }

  /// Returns the entries of the version vector that have changed after the first `count` commits.
  SortedMap<ActorId, ActorVersions> versionsSince(int count) {
    var versions = new TreeMap<ActorId, ActorVersions>();
    commits
        .subList(count, commits.size())
        .forEach(commit -> versions.put(commit.actor, commit.versions));
    return versions;
  }

  List<Changeset.Full> read(Need need) {
    List<Changeset.Full> all = changesets.getOrDefault(need.actor(), List.of());
    return all.stream().filter(each -> isRequested(need, each.version())).toList();
  }

  private static boolean isRequested(Need need, DbVersion version) {
    return switch (need) {
      case Need.Whole(_, var range) ->
          !range.first().isAfter(version) && !version.isAfter(range.last());
      case Need.Part part -> part.version().equals(version);
    };
  }
}
