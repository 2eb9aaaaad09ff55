package dev.verdigris.bench.chaos;

import dev.verdigris.bench.harness.TempDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;

/// Injects faults into nodes. Each fault takes some seconds and leaves its node running; only
/// partitions, slow links and clones last until the end of the round.
final class FaultInjector {
  private static final int FILE_SIZE_LIMIT_MIN = 4096;

  private final Network network;
  private final Path images;
  private final Random random;

  /// @param images the directory for old disk images
  FaultInjector(Network network, Path images, Random random) {
    this.network = network;
    this.images = images;
    this.random = random;
  }

  /// Saves the disk images that [Fault#OLD_DISK_IMAGE] restores: one of each node at first, and
  /// afterwards a newer one now and then.
  void takeImages(List<ChaosNode> nodes) throws IOException, InterruptedException {
    Files.createDirectories(images);
    for (ChaosNode node : nodes) {
      if (!Files.exists(image(node)) || random.nextInt(4) == 0) {
        Disks.takeImage(node, image(node));
      }
    }
  }

  private Path image(ChaosNode node) {
    return images.resolve(node.name());
  }

  /// @param spare the stopped node that becomes the clone
  void inject(Fault fault, ChaosNode node, ChaosNode spare)
      throws IOException, InterruptedException {
    switch (fault) {
      case KILL -> {
        node.kill();
        runFor(0, 3);
        node.start();
      }
      case PAUSE -> {
        node.pause();
        runFor(1, 12);
        node.resume();
      }
      case PARTITION -> network.isolate(node);
      case ONE_WAY_PARTITION -> {
        if (random.nextBoolean()) {
          network.blockFrom(node);
        } else {
          network.blockTo(node);
        }
      }
      case SLOW_LINKS -> network.slowDown();
      case FULL_DISK -> fillDisk(node);
      case CLONE -> {
        Disks.takeImage(node, spare.disk());
        isolateSometimes(spare);
        spare.start();
      }
      case OLD_DISK_IMAGE -> {
        node.kill();
        Disks.replace(node.disk(), image(node));
        isolateSometimes(node);
        node.start();
      }
      case EMPTY_DISK -> {
        node.kill();
        TempDirectory.delete(node.disk());
        node.start();
      }
      case ALTERED_BYTES -> alterBytes(node);
    }
  }

  private void isolateSometimes(ChaosNode node) {
    if (random.nextBoolean()) {
      network.isolate(node);
    }
  }

  private void fillDisk(ChaosNode node) throws IOException, InterruptedException {
    long limit = FILE_SIZE_LIMIT_MIN + (long) (random.nextDouble() * Files.size(node.database()));
    node.limitFileSize(Long.toString(limit));
    runFor(2, 6);
    node.limitFileSize("unlimited");
    if (!node.isRunning()) {
      node.start(); // A node may stop on a disk error, and its service manager then restarts it.
    }
  }

  private void alterBytes(ChaosNode node) throws IOException, InterruptedException {
    int id = random.nextInt(ChaosSchema.BALANCES);
    node.stop();
    if (!Disks.alter(node.database(), ChaosSchema.balance(id, 1), ChaosSchema.balance(id, 9))) {
      throw new IllegalStateException("balance " + id + " is not in " + node.database());
    }
    node.start();
  }

  /// Lets the workload run for a random number of seconds.
  void runFor(int secondsMin, int secondsMax) throws InterruptedException {
    Thread.sleep(Duration.ofMillis(random.nextLong(secondsMin * 1000L, secondsMax * 1000L)));
  }
}
