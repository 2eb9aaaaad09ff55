package dev.verdigris.bench.engine;

import dev.verdigris.bench.harness.Cpu;
import dev.verdigris.bench.harness.Scale;
import dev.verdigris.intake.Intake;
import dev.verdigris.intake.IntakeConfig;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.ActorVersions;
import dev.verdigris.model.Changeset;
import dev.verdigris.model.DbVersion;
import dev.verdigris.model.InvariantViolationError;
import dev.verdigris.model.RangeSet;
import dev.verdigris.model.Seq;
import dev.verdigris.model.SeqRange;
import dev.verdigris.model.Timestamp;
import dev.verdigris.versionvector.VersionVectorView;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Measures the rejection of already applied changesets, which make up most broadcast traffic. The
/// changesets alternate between actors whose version vectors have gaps.
final class Duplicates implements Benchmark {
  private static final int ACTORS = 100;
  private static final int VERSIONS_PER_ACTOR = 1_000;
  private static final int PASSES = 20;

  @Override
  public String name() {
    return "duplicates";
  }

  @Override
  public String description() {
    return "reject duplicate changesets from 100 actors";
  }

  @Override
  public Table table() {
    return Table.CORROSION;
  }

  @Override
  public Goal goal() {
    return Goal.rate(5_000_000);
  }

  @Override
  public String unit() {
    return "changesets";
  }

  @Override
  public long operations(Scale scale) {
    return (long) PASSES * ACTORS * scale.of(VERSIONS_PER_ACTOR);
  }

  @Override
  public @Nullable Trial plain(DatabaseFactory databases) {
    return null;
  }

  @Override
  public Trial replicated(DatabaseFactory databases) {
    int versions = databases.scale().of(VERSIONS_PER_ACTOR);
    var versionsByActor = new TreeMap<ActorId, ActorVersions>();
    var arriving = new ArrayList<Changeset.Full>();
    for (int actor = 0; actor < ACTORS; actor++) {
      versionsByActor.put(
          new ActorId(actor * 0x9e3779b97f4a7c15L, actor),
          new ActorVersions(
              new DbVersion(2L * versions),
              RangeSet.of(1, versions).minus(1, versions / 2),
              Collections.emptyNavigableMap()));
    }
    for (int version = 1; version <= versions; version++) {
      for (ActorId actor : versionsByActor.keySet()) {
        arriving.add(
            new Changeset.Full(
                actor,
                new DbVersion((long) versions + version),
                List.of(),
                SeqRange.of(0, 0),
                Seq.ZERO,
                new Timestamp(version)));
      }
    }
    return trial(
        new Intake(IntakeConfig.DEFAULT, new ActorId(1, 1), new VersionVectorView(versionsByActor)),
        arriving);
  }

  private static Trial trial(Intake intake, List<Changeset.Full> arriving) {
    return new Trial() {
      @Override
      public long run() {
        return Cpu.nanosOf(() -> push(intake, arriving));
      }

      @Override
      public void close() {}
    };
  }

  private static void push(Intake intake, List<Changeset.Full> arriving) {
    for (int pass = 0; pass < PASSES; pass++) {
      for (Changeset.Full changeset : arriving) {
        InvariantViolationError.check(
            intake.offerPushed(changeset) == Intake.PushResult.DUPLICATE,
            "the changeset must be a duplicate");
      }
    }
  }
}
