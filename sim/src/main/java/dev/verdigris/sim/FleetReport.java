package dev.verdigris.sim;

import dev.verdigris.sim.stats.Distribution;
import dev.verdigris.sim.stats.MembershipStats;
import dev.verdigris.sim.stats.QueueLengths;
import dev.verdigris.sim.stats.Traffic;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The results of a [Fleet] run.
///
/// @param config the run's configuration
/// @param seed the run's seed
/// @param perNode the commit-to-apply latency in milliseconds, per transaction and node
/// @param allNodes the commit-to-apply latency at the last node in milliseconds, per transaction
/// @param delivered the fraction of deliveries to live nodes that completed, from 0 to 1
/// @param extraCopies the duplicates received per transaction and node
/// @param sendsPerDelivery the payloads sent per node that a payload reached
/// @param longHaulShare the fraction of payloads sent over links with a round-trip time above 150
///     ms
/// @param traffic the traffic by kind during the measurement
/// @param measured the virtual duration of the measurement
/// @param members the failure detection statistics
/// @param queues the maximum queue lengths on any node
/// @param recovery the time from the end of the faults until every node had all changes and knew
///     all members, or null if that did not happen within the limit
/// @param virtual the virtual duration of the run
/// @param cpuTime the CPU time of the run
/// @param events the number of inputs handled by all nodes
/// @param connections the open connections of each running node at the end; empty for a baseline
public record FleetReport(
    FleetConfig config,
    long seed,
    Distribution perNode,
    Distribution allNodes,
    double delivered,
    double extraCopies,
    double sendsPerDelivery,
    double longHaulShare,
    Map<Traffic.Kind, Traffic.Amount> traffic,
    Duration measured,
    MembershipStats.Report members,
    QueueLengths queues,
    @Nullable Duration recovery,
    Duration virtual,
    Duration cpuTime,
    long events,
    Distribution connections) {
  /// Creates the report of a run that does not model connections.
  public FleetReport(
      FleetConfig config,
      long seed,
      Distribution perNode,
      Distribution allNodes,
      double delivered,
      double extraCopies,
      double sendsPerDelivery,
      double longHaulShare,
      Map<Traffic.Kind, Traffic.Amount> traffic,
      Duration measured,
      MembershipStats.Report members,
      QueueLengths queues,
      @Nullable Duration recovery,
      Duration virtual,
      Duration cpuTime,
      long events) {
    this(
        config,
        seed,
        perNode,
        allNodes,
        delivered,
        extraCopies,
        sendsPerDelivery,
        longHaulShare,
        traffic,
        measured,
        members,
        queues,
        recovery,
        virtual,
        cpuTime,
        events,
        Distribution.of(new double[0]));
  }

  /// Returns the ratio of virtual time to CPU time.
  public double speed() {
    return (double) virtual.toNanos() / Math.max(1, cpuTime.toNanos());
  }
}
