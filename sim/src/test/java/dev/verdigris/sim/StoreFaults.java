package dev.verdigris.sim;

import dev.verdigris.sim.fault.FaultyStores;
import dev.verdigris.time.PauseDetector;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/// Applies faults to hosts that have a [FaultyStore].
final class StoreFaults extends HostFaults implements FaultyStores {
  private final FullChecks checks;
  private final List<SimHost> hosts;
  private final DiskCopies diskCopies;
  private final Consumer<SimHost> changed;

  /// @param changed called after a host's schema has changed
  StoreFaults(
      FullChecks checks,
      Consumer<SimHost> crash,
      Consumer<SimHost> restart,
      Consumer<SimHost> changed) {
    super(checks.world, crash, restart);
    this.checks = checks;
    this.changed = changed;
    hosts = checks.world.hosts;
    diskCopies = new DiskCopies(checks.world, checks.ledger);
  }

  @Override
  public void losePower(int index) {
    SimHost host = hosts.get(index);
    if (host.isUp()) {
      checks.world.crash(host);
      FaultyStore.of(host).loseUnsynced();
      host.checker.onDataLoss();
    }
  }

  /// Waits until a resumed node has read its corrected clock. An earlier shift could cancel the
  /// correction, which is the only sign that the node is a copy.
  @Override
  public void shiftClock(int host, Duration by) {
    if (diskCopies.isResuming(host)) {
      checks.world.schedule.after(PauseDetector.TICK_PERIOD, () -> shiftClock(host, by));
    } else {
      super.shiftClock(host, by);
    }
  }

  @Override
  public void rejectChanges(int host, boolean rejects) {
    FaultyStore.of(hosts.get(host)).rejectChanges(rejects);
  }

  @Override
  public void changeSchema(int host) {
    checks.schemaChanged = true;
    FaultyStore.of(hosts.get(host)).changeSchema();
    changed.accept(hosts.get(host));
  }

  @Override
  public DiskImage copyDisk(int host) {
    return diskCopies.copy(hosts.get(host));
  }

  @Override
  public DiskImage copyMemory(int host, Duration clockDelay) {
    return diskCopies.copyWithMemory(hosts.get(host), clockDelay);
  }
}
