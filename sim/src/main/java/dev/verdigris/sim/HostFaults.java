package dev.verdigris.sim;

import dev.verdigris.sim.fault.FaultyHosts;
import java.time.Duration;
import java.util.function.Consumer;

/// Applies faults to the hosts of a [World].
final class HostFaults implements FaultyHosts {
  private final World world;
  private final Consumer<SimHost> crash;
  private final Consumer<SimHost> restart;
  private final Consumer<SimHost> changed;

  /// Creates the adapter.
  ///
  /// @param changed called after a host's schema has changed
  HostFaults(
      World world, Consumer<SimHost> crash, Consumer<SimHost> restart, Consumer<SimHost> changed) {
    this.world = world;
    this.crash = crash;
    this.restart = restart;
    this.changed = changed;
  }

  @Override
  public int count() {
    return world.hosts.size();
  }

  @Override
  public boolean isUp(int host) {
    return world.hosts.get(host).isUp();
  }

  @Override
  public void crash(int host) {
    crash.accept(world.hosts.get(host));
  }

  @Override
  public void losePower(int host) {
    world.losePower(world.hosts.get(host));
  }

  @Override
  public void rejectChanges(int host, boolean rejects) {
    world.hosts.get(host).store.rejectChanges(rejects);
  }

  @Override
  public void changeSchema(int host) {
    world.schemaChanged = true;
    world.hosts.get(host).store.changeSchema();
    changed.accept(world.hosts.get(host));
  }

  @Override
  public DiskImage copyDisk(int host) {
    return world.diskCopies.copy(world.hosts.get(host));
  }

  @Override
  public DiskImage copyMemory(int host, Duration clockDelay) {
    return world.diskCopies.copyWithMemory(world.hosts.get(host), clockDelay);
  }

  @Override
  public void restart(int host) {
    restart.accept(world.hosts.get(host));
  }

  @Override
  public void slowDisk(int host, Duration perCommit) {
    world.hosts.get(host).commitDelay = perCommit;
  }

  @Override
  public void failApplies(int host, double share) {
    world.hosts.get(host).applyFailureRate = share;
  }

  @Override
  public void shiftClock(int host, Duration by) {
    world.hosts.get(host).shiftClock(by);
  }
}
