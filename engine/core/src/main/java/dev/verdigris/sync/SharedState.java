package dev.verdigris.sync;

import dev.verdigris.deletion.RetentionTracker;
import dev.verdigris.deletion.SyncGate;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.RangeSet;
import dev.verdigris.protocol.Effect;
import dev.verdigris.protocol.Identity;
import dev.verdigris.protocol.MemberRemovals;
import dev.verdigris.protocol.PersistedMember;
import dev.verdigris.protocol.SyncId;
import dev.verdigris.protocol.SyncMessage;
import dev.verdigris.protocol.TombstoneGcState;
import dev.verdigris.removal.AbsentMembers;
import dev.verdigris.removal.RemovalTracker;
import dev.verdigris.time.HybridClock;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The state besides versions that nodes exchange at the start of a sync: GC horizons, the retention and
/// the removed members. It is stored as one [TombstoneGcState]. Not thread-safe.
public final class SharedState {
  /// How often the state is saved if only its times have changed.
  private static final Duration SAVE_INTERVAL = Duration.ofHours(1);

  private final HybridClock clock;
  private final SyncGate gate;
  private final RetentionTracker retention;
  private final RemovalTracker removals;
  private final AbsentMembers absent;
  private @Nullable Moment savedAt;
  private long savedRetentionSeconds;

  /// @param configuredRetention this node's setting for the whole cluster, or zero
  /// @param contested returns the versions of an actor that may denote more than one transaction
  public SharedState(
      Identity self,
      TombstoneGcState stored,
      Duration configuredRetention,
      Function<ActorId, RangeSet> contested,
      HybridClock clock) {
    this.clock = clock;
    gate = new SyncGate(stored, contested);
    retention = new RetentionTracker(configuredRetention, stored.retention(), clock);
    removals = new RemovalTracker(self.actor(), stored.removals());
    absent = new AbsentMembers(self.address(), stored.members(), removals);
  }

  public SyncGate gate() {
    return gate;
  }

  public RetentionTracker retention() {
    return retention;
  }

  public RemovalTracker removals() {
    return removals;
  }

  public AbsentMembers absent() {
    return absent;
  }

  /// Sends a sync client the retention, and the removals if it lacks any.
  public void sendTo(
      SyncId session, SyncMessage.Start client, Moment now, Consumer<? super Effect> out) {
    if (retention.shared().seconds() > 0) {
      out.accept(new Effect.SendSync(session, new SyncMessage.Retention(retention.shared())));
    }
    MemberRemovals missing = removals.takeFor(client.from(), client.gcDigest(), now);
    if (missing != null) {
      out.accept(new Effect.SendSync(session, new SyncMessage.Removals(missing)));
    }
  }

  void mergeRemovals(MemberRemovals other, Moment now, Consumer<? super Effect> out) {
    if (removals.merge(other, clock.now().unixSeconds(), out)) {
      save(now, out);
    }
  }

  /// Records an operator's removal of a member.
  ///
  /// @param known all known members except this node
  public void removeMember(
      ActorId member, List<PersistedMember> known, Moment now, Consumer<? super Effect> out) {
    removals.remove(member, clock.now().unixSeconds(), out);
    absent.update(known, now);
    save(now, out);
  }

  /// Call this periodically.
  ///
  /// @param known all known members except this node
  /// @param isIsolated whether this node has no peer although it expects some
  public void tick(
      List<PersistedMember> known, boolean isIsolated, Moment now, Consumer<? super Effect> out) {
    Set<ActorId> live =
        known.stream()
            .map(PersistedMember::update)
            .filter(update -> update.liveness().isActive())
            .map(update -> update.member().actor())
            .collect(Collectors.toCollection(TreeSet::new));
    absent.update(known, now);
    gate.retainPeers(live, out);
    retention.tick(live.isEmpty() && !isIsolated, out);
    if (savedAt == null
        || now.since(savedAt).compareTo(SAVE_INTERVAL) >= 0
        || savedRetentionSeconds != retention.shared().seconds()) {
      save(now, out);
    }
  }

  /// Drops what belongs to the previous cluster. The horizon belongs to the data, and stays.
  public void onClusterChanged(Moment now, Consumer<? super Effect> out) {
    absent.clear();
    retention.clear();
    save(now, out);
  }

  private void save(Moment now, Consumer<? super Effect> out) {
    savedAt = now;
    savedRetentionSeconds = retention.shared().seconds();
    out.accept(new Effect.SaveGcState(snapshot()));
  }

  /// Returns the state that must survive a restart.
  public TombstoneGcState snapshot() {
    return new TombstoneGcState(
        gate.horizon(), false, retention.shared(), absent.members(), removals.removals());
  }
}
