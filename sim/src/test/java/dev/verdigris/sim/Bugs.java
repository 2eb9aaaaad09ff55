package dev.verdigris.sim;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Change;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.RangeSet;
import dev.verdigris.model.Seq;
import dev.verdigris.model.SeqRange;
import dev.verdigris.model.Timestamp;
import dev.verdigris.model.VersionRange;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Message;
import dev.verdigris.protocol.Need;
import dev.verdigris.protocol.SwimBody;
import dev.verdigris.protocol.TimerKey;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Realistic bugs to inject into simulations.
final class Bugs {
  /// Nodes apply broadcasts but neither relay them nor sync.
  static final BugInjection DROPPED_RELAY =
      new BugInjection() {
        @Override
        public List<Effect> filterEffect(int host, Effect effect) {
          return effect instanceof Effect.OpenSync || isRelay(effect) ? List.of() : List.of(effect);
        }
      };

  /// One node sends pings but never acknowledges them.
  static final BugInjection NO_ACK =
      new BugInjection() {
        @Override
        public List<Effect> filterEffect(int host, Effect effect) {
          return host == 1
                  && effect instanceof Effect.Send(_, Message.SwimPacket packet, _)
                  && (packet.body() instanceof SwimBody.Ack
                      || packet.body() instanceof SwimBody.IndirectAck)
              ? List.of()
              : List.of(effect);
        }
      };

  /// Suspicion timers are never started.
  static final BugInjection ENDLESS_SUSPICION =
      new BugInjection() {
        @Override
        public List<Effect> filterEffect(int host, Effect effect) {
          return effect instanceof Effect.StartTimer(TimerKey.Suspicion _, _)
              ? List.of()
              : List.of(effect);
        }
      };

  /// Nodes intermittently revert to the incarnation from before their last refutation.
  static final BugInjection INCARNATION_REVERTED =
      new BugInjection() {
        private int packets;

        @Override
        public List<Effect> filterEffect(int host, Effect effect) {
          return effect instanceof Effect.Send(var to, Message.SwimPacket packet, _)
                  && packet.incarnation() > 0
                  && packets++ % 2 == 1
              ? List.of(
                  new Effect.Send(
                      to,
                      new Message.SwimPacket(
                          packet.sender(),
                          packet.incarnation() - 1,
                          packet.to(),
                          packet.toAddress(),
                          packet.body(),
                          packet.updates())))
              : List.of(effect);
        }
      };

  /// Every relay is sent twice, as if a failed apply had re-armed it.
  static final BugInjection REPEATED_RELAY =
      new BugInjection() {
        @Override
        public List<Effect> filterEffect(int host, Effect effect) {
          return isRelay(effect) ? List.of(effect, effect) : List.of(effect);
        }
      };

  /// A second batch starts while one is in progress.
  static final BugInjection TWO_BATCHES =
      new BugInjection() {
        @Override
        public List<Effect> filterEffect(int host, Effect effect) {
          return host == 1 && effect instanceof Effect.Apply
              ? List.of(effect, effect)
              : List.of(effect);
        }
      };

  /// Sync servers omit the last requested version.
  static final BugInjection LAST_VERSION_NOT_SERVED =
      new BugInjection() {
        @Override
        public List<Effect> filterEffect(int host, Effect effect) {
          return effect instanceof Effect.ServeChanges(var session, var needs, var baseline)
              ? List.of(
                  new Effect.ServeChanges(
                      session, needs.stream().flatMap(Bugs::withoutLast).toList(), baseline))
              : List.of(effect);
        }
      };

  /// Sync servers ignore requests for partial versions. Later chunks are dropped from broadcasts so
  /// that such requests occur.
  static final BugInjection PARTS_NOT_SERVED =
      new BugInjection() {
        @Override
        public List<Effect> filterEffect(int host, Effect effect) {
          return switch (effect) {
            case Effect.ServeChanges(var session, var needs, var baseline) ->
                List.of(
                    new Effect.ServeChanges(
                        session,
                        needs.stream().filter(need -> !(need instanceof Need.Part)).toList(),
                        baseline));
            case Effect.Send(_, Message.Push push, _)
                when push.rumors().stream()
                    .anyMatch(rumor -> rumor.changeset().seqs().first().value() > 0) ->
                List.of();
            default -> List.of(effect);
          };
        }
      };

  /// Sync sessions are never closed.
  static final BugInjection SESSION_NOT_CLOSED =
      new BugInjection() {
        @Override
        public List<Effect> filterEffect(int host, Effect effect) {
          return effect instanceof Effect.CloseSync ? List.of() : List.of(effect);
        }
      };

  /// Nodes report a head that is one version too high.
  static final BugInjection HEAD_ONE_TOO_HIGH =
      new BugInjection() {
        @Override
        public SortedMap<ActorId, ActorVersions> filterVersions(
            int host, SortedMap<ActorId, ActorVersions> versionVector) {
          var higher = new TreeMap<ActorId, ActorVersions>();
          versionVector.forEach((actor, actorVersions) ->
              higher.put(
                  actor,
                  new ActorVersions(
                      actorVersions.head().next(),
                      actorVersions.gaps(),
                      actorVersions.partials())));
          return higher;
        }
      };

  /// Remote deletions are ignored.
  static final BugInjection DELETIONS_IGNORED =
      new BugInjection() {
        @Override
        public List<Changeset> filterBatch(int host, List<Changeset> batch) {
          return batch.stream().map(Bugs::withoutDeletions).toList();
        }
      };

  /// Gaps below the head are not recorded.
  static final BugInjection LOST_GAP =
      new BugInjection() {
        @Override
        public SortedMap<ActorId, ActorVersions> filterVersions(
            int host, SortedMap<ActorId, ActorVersions> versionVector) {
          var complete = new TreeMap<ActorId, ActorVersions>();
          versionVector.forEach((actor, actorVersions) ->
              complete.put(
                  actor,
                  new ActorVersions(
                      actorVersions.head(), RangeSet.EMPTY, actorVersions.partials())));
          return complete;
        }
      };

  /// One node records versions as applied without storing their rows.
  static final BugInjection RECORDED_BUT_NOT_STORED =
      new BugInjection() {
        @Override
        public List<Changeset> filterBatch(int host, List<Changeset> batch) {
          return host != 1 ? batch : batch.stream().map(Bugs::claimOnly).toList();
        }
      };

  /// Every node lets the smaller column version win.
  static final BugInjection BROKEN_MERGE_RULE =
      new BugInjection() {
        @Override
        public List<Changeset> filterBatch(int host, List<Changeset> batch) {
          return batch.stream().map(Bugs::invertColumnVersion).toList();
        }
      };

  /// A chunk is treated as a complete transaction.
  static final BugInjection CHUNK_TREATED_AS_COMPLETE =
      new BugInjection() {
        @Override
        public List<Changeset> filterBatch(int host, List<Changeset> batch) {
          return batch.stream().map(Bugs::markComplete).toList();
        }
      };

  /// One node gives all remote changes the same timestamp.
  static final BugInjection TIMESTAMPS_DISCARDED =
      new BugInjection() {
        @Override
        public List<Changeset> filterBatch(int host, List<Changeset> batch) {
          return host != 1 ? batch : batch.stream().map(Bugs::withoutTime).toList();
        }
      };

  /// The contested versions of a forked actor are not written again.
  static final BugInjection VERSIONS_NOT_REISSUED =
      new BugInjection() {
        @Override
        public List<Effect> filterEffect(int host, Effect effect) {
          return List.of(
              effect instanceof Effect.Reissue(var forked, _, var contested, var actor)
                  ? new Effect.Reissue(forked, RangeSet.EMPTY, contested, actor)
                  : effect);
        }
      };

  /// Stale nodes sync without comparing their keys.
  static final BugInjection KEYS_NOT_COMPARED =
      new BugInjection() {
        @Override
        public boolean skipsKeyComparison() {
          return true;
        }
      };

  /// The repairs that verification decides on are discarded.
  static final BugInjection REPAIRS_DROPPED =
      new BugInjection() {
        @Override
        public boolean dropsRepairs() {
          return true;
        }
      };

  private Bugs() {}

  static boolean isPush(Effect effect) {
    return effect instanceof Effect.Send(_, Message.Push _, _);
  }

  private static boolean isRelay(Effect effect) {
    return effect instanceof Effect.Send(_, Message.Push push, _)
        && push.rumors().stream()
            .anyMatch(rumor -> !rumor.changeset().actor().equals(push.sender()));
  }

  private static Stream<Need> withoutLast(Need need) {
    return switch (need) {
      case Need.Part _ -> Stream.of(need);
      case Need.Whole(_, var versions) when versions.count() == 1 -> Stream.of();
      case Need.Whole(var actor, var versions) ->
          Stream.of(
              new Need.Whole(
                  actor, new VersionRange(versions.first(), versions.last().previous())));
    };
  }

  private static Changeset withoutDeletions(Changeset changeset) {
    return changeset instanceof Changeset.Full full
        ? with(
            full, full.changes().stream().filter(change -> change.causalLength() % 2 == 1).toList())
        : changeset;
  }

  private static Changeset claimOnly(Changeset changeset) {
    return changeset instanceof Changeset.Full full && full.coversWholeTransaction()
        ? new Changeset.Cleared(full.actor(), VersionRange.single(full.version()))
        : changeset;
  }

  private static Changeset invertColumnVersion(Changeset changeset) {
    return changeset instanceof Changeset.Full full
        ? with(full, full.changes().stream().map(Bugs::invertColumnVersion).toList())
        : changeset;
  }

  private static Change invertColumnVersion(Change change) {
    long version = change.isRow() ? change.columnVersion() : 1_000 - change.columnVersion();
    return new Change(
        change.table(),
        change.key(),
        change.column(),
        change.value(),
        version,
        change.causalLength(),
        change.seq());
  }

  private static Changeset withoutTime(Changeset changeset) {
    return changeset instanceof Changeset.Full full
        ? new Changeset.Full(
            full.actor(),
            full.version(),
            full.changes(),
            full.seqs(),
            full.lastSeq(),
            new Timestamp(1))
        : changeset;
  }

  private static Changeset.Full with(Changeset.Full full, List<Change> changes) {
    return new Changeset.Full(
        full.actor(), full.version(), changes, full.seqs(), full.lastSeq(), full.timestamp());
  }

  private static Changeset markComplete(Changeset changeset) {
    if (!(changeset instanceof Changeset.Full full)) {
      return changeset;
    }
    Seq last = full.seqs().last();
    return new Changeset.Full(
        full.actor(), full.version(), full.changes(), SeqRange.upTo(last), last, full.timestamp());
  }
}
