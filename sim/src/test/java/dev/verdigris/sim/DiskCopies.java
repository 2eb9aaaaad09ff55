package dev.verdigris.sim;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.sim.fault.FaultyStores;
import dev.verdigris.time.PauseDetector;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Copies the disks of hosts, and starts hosts on such copies.
///
/// Overwriting a disk destroys the transactions that only this disk has, which no protocol can
/// recover. A disk is therefore overwritten only if another host has the transactions that were
/// written on it. That host is never overwritten, and may be their only holder.
final class DiskCopies {
  private final World world;
  private final CommitLedger ledger;

  /// The hosts whose disks must survive.
  private final TreeSet<Integer> protectedHosts = new TreeSet<>();

  /// The resumed hosts whose nodes may not have read the corrected clock yet.
  private final TreeSet<Integer> resumingHosts = new TreeSet<>();

  DiskCopies(World world, CommitLedger ledger) {
    this.ledger = ledger;
    this.world = world;
  }

  FaultyStores.DiskImage copy(SimHost source) {
    return restorable(source, source.store.copyDisk(), world::start);
  }

  /// See [FaultyStores#copyMemory].
  FaultyStores.DiskImage copyWithMemory(SimHost source, Duration clockDelay) {
    if (!source.isUp() || source.actorEndsAfter != null) {
      return copy(source);
    }
    world.crash(source);
    HostStore.Image image = source.store.copyDisk();
    long copiedAt = source.unixNanos();
    world.start(source);
    FaultyStores.DiskImage resumable =
        restorable(
            source,
            image,
            host -> {
              Duration age = Duration.ofNanos(host.unixNanos() - copiedAt);
              host.shiftClock(age.negated());
              FaultyStore.of(host).shareSeedWith(FaultyStore.of(source));
              world.start(host);
              world.schedule.after(clockDelay, () -> host.shiftClock(age));
              resumingHosts.add(host.index);
              world.schedule.after(
                  clockDelay.plus(PauseDetector.TICK_PERIOD),
                  () -> resumingHosts.remove(host.index));
            });
    return target ->
        world.hosts.get(target).unixNanos() - copiedAt > PauseDetector.GAP_MAX.toNanos()
            && resumable.restoreTo(target);
  }

  boolean isResuming(int host) {
    return resumingHosts.contains(host);
  }

  private FaultyStores.DiskImage restorable(
      SimHost source, HostStore.Image image, Consumer<SimHost> start) {
    ActorId actor = source.actor;
    return target -> {
      SimHost host = world.hosts.get(target);
      SimHost holder = protectedHosts.contains(target) ? null : holderOfWrites(host);
      if (holder == null) {
        return false;
      }
      holder.store.syncDisk();
      protectedHosts.addAll(List.of(source.index, target, holder.index));
      ledger.forked(actor);
      world.crash(host);
      host.actor = actor;
      host.actorEndsAfter = null;
      host.store.replaceDisk(image);
      host.checker.onDataLoss();
      start.accept(host);
      return true;
    };
  }

  private @Nullable SimHost holderOfWrites(SimHost host) {
    if (!host.isUp() || ledger.isForked(host.actor)) {
      return null;
    }
    for (SimHost other : world.hosts) {
      if (other != host && other.isUp() && hasWritesOf(other, host)) {
        return other;
      }
    }
    return null;
  }

  /// The writes of a host are those of its actor, and any reissued versions that it may have made.
  private boolean hasWritesOf(SimHost holder, SimHost host) {
    SortedMap<ActorId, ActorVersions> held = holder.versionVector();
    for (Map.Entry<ActorId, ActorVersions> entry : host.versionVector().entrySet()) {
      ActorId actor = entry.getKey();
      boolean isReissued = ledger.expected(actor).equals(ActorVersions.EMPTY);
      if ((actor.equals(host.actor) || isReissued)
          && !held.getOrDefault(actor, ActorVersions.EMPTY)
              .completeVersions()
              .containsAll(entry.getValue().completeVersions())) {
        return false;
      }
    }
    return true;
  }

  /// Describes why a host has not finished recovering from forks, or returns null if it has. The
  /// ledger cannot predict the version vector, because recovery adds actors.
  static @Nullable String unrecovered(SimHost host, SimHost reference) {
    SimProcess process = host.process();
    SimProcess referenceProcess = reference.process();
    if (process == null || referenceProcess == null) {
      return null;
    }
    if (host.actorEndsAfter != null) {
      return host + " has yet to restart as a new actor";
    }
    if (!process.node().forks().stats().unresolved().isEmpty()) {
      return host + " has unresolved forks: " + process.node().forks().stats();
    }
    if (!process.node().forks().digest().equals(referenceProcess.node().forks().digest())) {
      return host + " and " + reference + " know different epochs";
    }
    SortedMap<ActorId, ActorVersions> versions = host.versionVector();
    return versions.equals(reference.versionVector())
            && versions.values().stream().allMatch(ActorVersions::isComplete)
        ? null
        : host + " has " + versions + " but " + reference + " has " + reference.versionVector();
  }
}
