package dev.verdigris.sim;

import dev.verdigris.sim.fault.Fault;
import dev.verdigris.sim.network.Bandwidth;
import dev.verdigris.sim.network.GeoLatency;
import dev.verdigris.sim.network.LatencyModel;
import dev.verdigris.sim.network.UniformLatency;
import dev.verdigris.sim.schedule.SeededRandom;
import dev.verdigris.statemachine.ProtocolConfig;
import java.time.Duration;
import java.util.Collections;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;

/// The configuration of a [Fleet] run, apart from its seed.
///
/// @param nodes the number of nodes, from 2 to 10,000
/// @param map the latency model
/// @param protocol the replication protocol
/// @param node the configuration of each node that runs the production protocols
/// @param load the write workload
/// @param faultConfig the faults to inject
/// @param bulk the bandwidth, and the writes that compete with the measured ones for it
public record FleetConfig(
    int nodes,
    Map map,
    Protocol protocol,
    ProtocolConfig node,
    Load load,
    FaultConfig faultConfig,
    Bulk bulk) {
  public static final int NODES_MAX = 10_000;

  /// The latency model between nodes.
  public enum Map {
    /// Nineteen regions of a global network.
    GEO19,
    /// A single data center.
    LAN,
    /// 100 ms between any two nodes.
    GLOMERS;

    LatencyModel latencyModel(int nodes, SeededRandom seededRandom) {
      return switch (this) {
        case GEO19 -> new GeoLatency(nodes, seededRandom.stream("places"));
        case LAN -> UniformLatency.lan(nodes);
        case GLOMERS -> UniformLatency.glomers(nodes);
      };
    }

    /// Returns the name used on the command line.
    @Override
    public String toString() {
      return commandLineName(this);
    }
  }

  /// The protocol that disseminates changes.
  public enum Protocol {
    /// The complete production node.
    OURS,
    /// Only the production broadcast layer.
    OUR_BROADCAST,
    /// A model of Corrosion's random gossip, for comparison.
    PLAIN_GOSSIP,
    /// A model of Corrosion's Plumtree, for comparison.
    PLAIN_PLUMTREE;

    /// Returns the name used on the command line.
    @Override
    public String toString() {
      return commandLineName(this);
    }
  }

  private static String commandLineName(Enum<?> name) {
    return name.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /// The write workload. Nodes write in round-robin order at even intervals.
  ///
  /// @param rate the total number of transactions per second
  /// @param messages the number of measured transactions
  /// @param rows the number of rows per transaction
  /// @param warmUp how long the workload runs before the measurement
  /// @param minDuration the minimum duration of the measurement
  /// @param drainTimeout how long to wait for outstanding deliveries after the last transaction
  public record Load(
      double rate,
      int messages,
      int rows,
      Duration warmUp,
      Duration minDuration,
      Duration drainTimeout) {
    private static final double NANOS_PER_SECOND = 1e9;

    public Load {
      require(rate > 0, "rate");
      require(messages >= 0, "messages");
      require(rows >= 1, "rows");
    }

    /// Returns a workload of one-row transactions with a five-second warm-up.
    public static Load of(double rate, int messages) {
      return new Load(
          rate, messages, 1, Duration.ofSeconds(5), Duration.ZERO, Duration.ofSeconds(60));
    }

    public Load withRows(int rowsPerTransaction) {
      return new Load(rate, messages, rowsPerTransaction, warmUp, minDuration, drainTimeout);
    }

    public Load withWarmUp(Duration duration) {
      return new Load(rate, messages, rows, duration, minDuration, drainTimeout);
    }

    public Load withMinDuration(Duration minimum) {
      return new Load(rate, messages, rows, warmUp, minimum, drainTimeout);
    }

    /// Returns the time needed to write the measured transactions.
    Duration workloadDuration() {
      return Duration.ofNanos((long) (messages / rate * NANOS_PER_SECOND));
    }

    int warmUpMessages() {
      return (int) (rate * warmUp.toNanos() / NANOS_PER_SECOND);
    }
  }

  /// Bulk data that two nodes write from the start of the measurement.
  ///
  /// @param importedMegabytes the size of an import, in transactions of 1 MB
  /// @param loopRows the rows that a write loop commits 50 times a second
  public record Bulk(Bandwidth bandwidth, int importedMegabytes, int loopRows) {
    public static final Bulk NONE = new Bulk(Bandwidth.UNLIMITED, 0, 0);

    public Bulk {
      require(importedMegabytes >= 0, "importedMegabytes");
      require(loopRows >= 0, "loopRows");
    }
  }

  /// The faults to inject.
  ///
  /// @param loss the fraction of packets lost, at least 0 and less than 1
  /// @param crashed the fraction of nodes that crash together, one third into the measurement
  /// @param rejoining the fraction of the crashed nodes that restart together five seconds later
  /// @param flapping the number of nodes that crash and restart continuously
  /// @param starved the fraction of nodes that get CPU time only intermittently
  /// @param faults additional faults that start and stop during the measurement
  public record FaultConfig(
      double loss,
      double crashed,
      double rejoining,
      int flapping,
      double starved,
      Set<Fault> faults) {
    public static final FaultConfig NONE = new FaultConfig(0, 0, 0, 0, 0, Set.of());

    public FaultConfig {
      faults = Collections.unmodifiableSortedSet(new TreeSet<>(faults));
      require(loss >= 0 && loss < 1, "loss");
      require(crashed >= 0 && crashed < 1, "crashed");
      require(rejoining >= 0 && rejoining <= 1, "rejoining");
      require(flapping >= 0, "flapping");
      require(starved >= 0 && starved <= 1, "starved");
      if (faults.stream().anyMatch(Fault::needsRows)) {
        throw new IllegalArgumentException(
            "this simulation stores no rows; remove the faults "
                + faults.stream().filter(Fault::needsRows).toList());
      }
    }

    public static FaultConfig loss(double share) {
      return NONE.withLoss(share);
    }

    public FaultConfig withLoss(double share) {
      return new FaultConfig(share, crashed, rejoining, flapping, starved, faults);
    }

    public FaultConfig withCrash(double share, double rejoiningShare) {
      return new FaultConfig(loss, share, rejoiningShare, flapping, starved, faults);
    }

    public FaultConfig withFlapping(int nodes) {
      return new FaultConfig(loss, crashed, rejoining, nodes, starved, faults);
    }

    public FaultConfig withStarved(double share) {
      return new FaultConfig(loss, crashed, rejoining, flapping, share, faults);
    }
  }

  /// Returns a configuration on the 19-region map in which every node commits one transaction, at a
  /// total of 200 per second.
  public static FleetConfig geo19(int nodes) {
    return new FleetConfig(
        nodes,
        Map.GEO19,
        Protocol.OURS,
        ProtocolConfig.DEFAULT,
        Load.of(200, nodes),
        FaultConfig.NONE,
        Bulk.NONE);
  }

  public FleetConfig {
    require(nodes >= 2 && nodes <= NODES_MAX, "nodes");
    require(faultConfig.flapping() < nodes, "flapping");
  }

  private static void require(boolean condition, String setting) {
    if (!condition) {
      throw new IllegalArgumentException(setting + " is out of range");
    }
  }

  public FleetConfig on(Map other) {
    return new FleetConfig(nodes, other, protocol, node, load, faultConfig, bulk);
  }

  public FleetConfig with(Protocol other) {
    return new FleetConfig(nodes, map, other, node, load, faultConfig, bulk);
  }

  public FleetConfig with(ProtocolConfig other) {
    return new FleetConfig(nodes, map, protocol, other, load, faultConfig, bulk);
  }

  public FleetConfig with(Load other) {
    return new FleetConfig(nodes, map, protocol, node, other, faultConfig, bulk);
  }

  public FleetConfig with(FaultConfig other) {
    return new FleetConfig(nodes, map, protocol, node, load, other, bulk);
  }

  public FleetConfig with(Bulk other) {
    return new FleetConfig(nodes, map, protocol, node, load, faultConfig, other);
  }
}
