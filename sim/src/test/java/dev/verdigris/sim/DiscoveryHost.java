package dev.verdigris.sim;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The true state of a host in a [DiscoveryCluster].
final class DiscoveryHost {
  enum State {
    RUNNING,
    /// No process runs, but the kernel accepts connections.
    HUNG,
    /// Powered off, or a paused virtual machine.
    OFF
  }

  /// How the agent last ceased to run.
  enum Exit {
    UNANNOUNCED,
    STOPPED,
    LEFT
  }

  final SimHost machine;
  final int index;
  final String address;

  /// Its node name, which only hosts with discovery see.
  String name;

  final List<String> formerNames = new ArrayList<>();

  /// Without discovery, it has no instances, and its agent judges only the hosts.
  boolean hasDiscovery = true;

  /// How often it has got another name or actor, which its peers learn from its rows.
  int identityChanges;

  /// How often it has got an empty disk.
  int replacements;

  /// Whether its clock has ever jumped.
  boolean hasClockJumped;

  State state = State.RUNNING;
  Exit exit = Exit.UNANNOUNCED;

  /// The value of [DiscoveryCluster#cutChanges] when the last outage began.
  int cutChangesBeforeOutage;

  @Nullable DiscoveryAgent agent;

  /// Whether the agent is shutting down, and no longer runs checks or serves requests.
  boolean isStopping;

  byte[] registrationFile = {};

  /// The file as it was last synced, which is all that a power failure is certain to leave.
  byte[] syncedRegistrationFile = {};

  /// The share of the packets from and to this host that are lost.
  double loss;

  long storeStalledUntilNanos;

  /// Whether its agent serves the rows of [DiscoveryAgent#MACHINES] from its next start.
  boolean hasSqlServices;

  /// How often it has booted since the simulation began.
  int boots;

  boolean isInMaintenance;

  /// Whether a request to change [#isInMaintenance] is in progress.
  boolean isMaintenancePending;

  DiscoveryHost(SimHost machine) {
    this.machine = machine;
    index = machine.index;
    name = "host" + index;
    address = "10.0." + index / 250 + "." + (index % 250 + 1);
  }

  /// Returns the name that the view of `asker` has for this host.
  String nameAt(DiscoveryHost asker) {
    return hasDiscovery && asker.hasDiscovery ? name : machine.address.toString();
  }

  @Override
  public String toString() {
    return "host" + index;
  }
}
