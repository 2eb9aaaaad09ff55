package dev.verdigris.sim.fault;

import java.util.EnumSet;
import java.util.Set;
import java.util.random.RandomGenerator;

/// One thing that goes wrong. Any set of them may be on in a run.
public enum Fault {
  /// Packets are lost.
  LOSS,
  /// All links become slow for a while, again and again.
  DELAY,
  /// Datagrams arrive twice.
  DUPLICATION,
  /// Packets overtake each other.
  REORDERING,
  /// The hosts fall into two groups that do not hear each other.
  PARTITION,
  /// Some hosts are heard but hear nothing, or the other way round.
  ONE_WAY_CUT,
  /// What is sent to a host, or by it, is held for seconds and then comes at once in any order.
  CLOGGED_LINKS,
  /// A host loses its memory and comes back within seconds with what was committed.
  CRASH,
  /// Many hosts crash at once and come back at once.
  MASS_CRASH,
  /// A host crashes and comes back without what it had merged since its last own transaction.
  POWER_LOSS,
  /// A host is gone for most of the run.
  ABSENCE,
  /// Applying takes long on some hosts.
  SLOW_DISK,
  /// Whole batches fail to apply.
  FAILED_APPLY,
  /// A host's own rules refuse some of the changes of others, which wait until it takes them.
  POISONED_CHANGE,
  /// Hosts get new tables and columns one after another, and write to them at once.
  SCHEMA_CHANGE,
  /// Clocks differ by less than what hybrid clocks follow.
  CLOCK_SKEW,
  /// A clock jumps by seconds, forward or back.
  CLOCK_JUMP;

  /// One run in so many changes its schema: that takes as long as much of the rest.
  private static final int RUNS_PER_SCHEMA_CHANGE = 8;

  /// Half of the faults, drawn anew for each run: with all of them always on, some would hide
  /// what others show.
  public static Set<Fault> swarm(RandomGenerator random) {
    var set = EnumSet.noneOf(Fault.class);
    for (Fault fault : values()) {
      if (random.nextInt(fault == SCHEMA_CHANGE ? RUNS_PER_SCHEMA_CHANGE : 2) == 0) {
        set.add(fault);
      }
    }
    return set;
  }

  /// Whether it is about rows, which only hosts with databases have.
  public boolean needsRows() {
    return this == POWER_LOSS || this == POISONED_CHANGE || this == SCHEMA_CHANGE;
  }
}
