package dev.verdigris.sim;

import dev.verdigris.batching.BatchPolicy;
import dev.verdigris.broadcast.BroadcastLimits;
import dev.verdigris.broadcast.BulkClassifier;
import dev.verdigris.broadcast.TreeConfig;
import dev.verdigris.deletion.KeyComparison;
import dev.verdigris.intake.IntakeConfig;
import dev.verdigris.sim.schedule.SeededRandom;
import dev.verdigris.statemachine.ProtocolConfig;
import dev.verdigris.swim.SwimConfig;
import dev.verdigris.sync.SyncConfig;
import java.time.Duration;
import java.util.random.RandomGenerator;

/// Shrinks the size limits of replication for odd seeds, so that a few nodes with a few rows run the code
/// for large clusters and databases. Even seeds keep the production limits.
final class SmallLimits {
  private static final ProtocolConfig DEFAULT = ProtocolConfig.DEFAULT;

  private SmallLimits() {}

  static boolean applyTo(long seed) {
    return seed % 2 == 1;
  }

  /// Only every second of those seeds has short send queues, whose losses would keep broadcasts from the deeper
  /// levels of the tree.
  static ProtocolConfig protocols(long seed) {
    return applyTo(seed) ? protocols(new SeededRandom(seed)) : DEFAULT;
  }

  static ProtocolConfig protocols(SeededRandom seeded) {
    RandomGenerator random = seeded.stream("limits");
    boolean hasShortQueues = seeded.seed() % 4 < 2;
    return new ProtocolConfig(
        DEFAULT.swim().with(new SwimConfig.Rings(random.nextInt(6, 10), 2, 2)),
        DEFAULT
            .broadcast()
            .with(tree(random))
            .with(bulk(seeded.stream("bulk limits")))
            .with(new BatchPolicy(BatchPolicy.DEFAULT.delay(), Duration.ofSeconds(1), 1))
            .with(hasShortQueues ? sendQueues(random) : BroadcastLimits.DEFAULT),
        new IntakeConfig(
            /* waitingChangesetsMax= */ hasShortQueues ? 4 : 1,
            /* waitingBytesMax= */ 32 << 10,
            /* batchChangesMax= */ random.nextInt(1, 20),
            /* batchBytesMax= */ 16 << 10),
        sync(random),
        DEFAULT.retention(),
        DEFAULT.catchUpTimeout());
  }

  static KeyComparison.Limits keyComparison(boolean isSmall, SeededRandom seeded) {
    RandomGenerator random = seeded.stream("key limits");
    return isSmall
        ? new KeyComparison.Limits(random.nextInt(1, 3), random.nextInt(1, 4))
        : KeyComparison.Limits.DEFAULT;
  }

  private static BulkClassifier.Limits bulk(RandomGenerator random) {
    return new BulkClassifier.Limits(64L << random.nextInt(4), 16L << random.nextInt(6));
  }

  private static TreeConfig tree(RandomGenerator random) {
    TreeConfig usual = TreeConfig.DEFAULT;
    return new TreeConfig(
        /* entries= */ 2,
        /* entriesBulky= */ 1,
        usual.bulkyBytes(),
        usual.farRttMin().dividedBy(4),
        /* fanoutMax= */ 2,
        /* zonesDirectMax= */ random.nextInt(2, 4),
        /* unzonedDirectMax= */ 2,
        /* lazyPeers= */ 2,
        /* remoteLazyZones= */ 2,
        usual.readvertiseAfter(),
        usual.requestsMax(),
        /* hublessPeersMax= */ random.nextInt(4, 10));
  }

  private static BroadcastLimits sendQueues(RandomGenerator random) {
    return new BroadcastLimits(
        /* pendingMax= */ random.nextInt(1, 3),
        /* pendingBytesMax= */ 32 << 10,
        /* peerWaitingBytesMax= */ 512,
        /* pushBytesMax= */ 256,
        BroadcastLimits.DEFAULT.cacheTtl(),
        /* cacheEntriesMax= */ random.nextInt(1, 4),
        /* cacheBytesMax= */ 16 << 10,
        /* responsesMax= */ 1,
        /* missingMax= */ 2,
        /* missingPerPeerMax= */ 1,
        /* pendingIdsMax= */ 2);
  }

  private static SyncConfig sync(RandomGenerator random) {
    SyncConfig usual = SyncConfig.DEFAULT;
    return new SyncConfig(
        usual.clientSessionsMax(),
        /* serverSessionsMax= */ random.nextInt(1, 4),
        usual.roundMin(),
        usual.roundMax(),
        usual.gapGrace(),
        usual.silenceTimeout(),
        usual.idleTimeout(),
        usual.serveTimeout(),
        usual.unavailableAfter(),
        /* requestsOutstandingMax= */ random.nextInt(1, 3),
        /* versionsPerRequest= */ random.nextInt(1, 4),
        new SyncConfig.Sizes(
            /* wholeStateActorsMax= */ random.nextInt(3),
            /* smallGroupActors= */ 1,
            /* listedActorsMax= */ random.nextInt(1, 8),
            /* piecesPlannedMax= */ 4));
  }
}
