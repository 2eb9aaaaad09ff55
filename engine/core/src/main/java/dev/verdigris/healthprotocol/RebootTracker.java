package dev.verdigris.healthprotocol;

import static dev.verdigris.healthprotocol.InstanceDirectory.HOST;

import dev.verdigris.healthprotocol.HostStatus.Reboot;
import dev.verdigris.model.ActorId;
import dev.verdigris.time.Moment;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Keeps the rows of queries out of the answers after their host has rebooted, until their ports are open.
///
/// An agent checks its registered instances again when it starts, but nothing else would check a row.
record RebootTracker(Ring ring, Gossip gossip, ProbeAssigner assigner) {

  /// Adopts the boot ID that an owner announces. Requires that the directory has all its instances.
  void updateBootId(Owner owner, Moment now) {
    HealthLog log = gossip.logOf(owner.actor);
    boolean isSelf = owner.actor.equals(ring.self().actor());
    if (log != null
        && log.isComplete()
        && Gossip.isCurrent(log, isSelf ? ring.self() : owner.identity)) {
      HealthEntry.HostInfo info = log.hostInfo();
      if (owner.bootId != null && info != null && !owner.bootId.equals(info.bootId())) {
        owner.reboot = new Reboot(now, assigner.directory().instancesOf(owner.actor));
      }
      owner.bootId = info == null ? null : info.bootId();
    }
    if (owner.reboot != null) {
      releaseUntestable(owner);
    }
  }

  private void releaseUntestable(Owner owner) {
    InstanceDirectory directory = assigner.directory();
    var ids = new TreeSet<>(unconfirmed(owner));
    ids.removeIf(id ->
        id.equals(HOST)
            || !directory.followsHost(owner.actor, id)
            || !directory.mayOutliveOwner(owner.actor, id)
            || !assigner.isProbeable(owner, id));
    setUnconfirmed(owner, ids);
  }

  /// Releases the instances that a test has confirmed. After `heldMax` it releases all, because a port may
  /// be closed to TCP for good.
  ///
  /// @return the others, unless their probers all fail to reach them. This node tests those itself
  Set<String> applyFindings(Owner owner, List<ActorId> probers, Duration heldMax, Moment now) {
    Reboot reboot = owner.reboot;
    if (reboot == null || !reboot.seenAt().plus(heldMax).isAfter(now)) {
      owner.reboot = null;
      return Collections.emptySet();
    }
    var held = new TreeSet<String>();
    var unreported = new TreeSet<String>();
    for (String id : reboot.unconfirmed()) {
      Evidence found = Evidence.of(owner.actor, id, probers, ring, gossip, now);
      if (found != Evidence.CONFIRMED
          && !assigner.fallback().tests.findingOn(owner.actor, id).confirms()) {
        held.add(id);
        if (found == Evidence.INCOMPLETE) {
          unreported.add(id);
        }
      }
    }
    setUnconfirmed(owner, held);
    return unreported;
  }

  static Set<String> unconfirmed(Owner owner) {
    return owner.reboot == null ? Collections.emptySet() : owner.reboot.unconfirmed();
  }

  private static void setUnconfirmed(Owner owner, Set<String> ids) {
    Reboot reboot = owner.reboot;
    owner.reboot = reboot == null || ids.isEmpty() ? null : new Reboot(reboot.seenAt(), ids);
  }
}
