package dev.verdigris.sim.system;

import dev.verdigris.sim.ClusterDisks;
import dev.verdigris.sim.Endpoint;
import dev.verdigris.sim.SystemCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.random.RandomGenerator;

/// Adds, stops, restores and destroys hosts, and records what that means for the acknowledged writes.
final class Operator {
  private final Clients clients;
  private final SystemCluster cluster;
  private final Journal journal;
  private final TrackedTable recovered;
  private final List<DiskCopy> backups = new ArrayList<>();
  private final List<DiskCopy> images = new ArrayList<>();

  /// Counts the disks that have lost data.
  private int disksLost;

  /// @param writes those that the source was known to have
  /// @param rows those of the table [#recovered]
  private record DiskCopy(
      int source, Duration time, ClusterDisks.Copy copy, List<Write> writes, Rows rows) {
    @Override
    public String toString() {
      return "of host " + source + " from " + time.toSeconds() + " s";
    }
  }

  /// @param recovered the table for `db recover`
  Operator(Clients clients, TrackedTable recovered) {
    this.recovered = recovered;
    this.clients = clients;
    cluster = clients.cluster;
    journal = clients.journal;
  }

  /// Returns whether any disk has lost data or was copied, after which nodes can differ until they compare their rows.
  boolean hasDisturbedDisks() {
    return disksLost > 0 || !images.isEmpty();
  }

  /// Adds a host. One in three cannot reach the cluster at first.
  void join(RandomGenerator random) {
    if (cluster.canAddHost()) {
      int host = cluster.addHost();
      journal.add("host " + host + " joins");
      start(host, random);
    }
  }

  private void start(int host, RandomGenerator random) {
    isolateSometimes(host, random);
    cluster.start(host);
  }

  private void isolateSometimes(int host, RandomGenerator random) {
    if (random.nextInt(3) == 0) {
      Duration isolation = Faults.shortDuration(random);
      journal.add("host " + host + " is isolated for " + Faults.describe(isolation));
      cluster.faults().partition(each -> each == host, isolation);
    }
  }

  void restart(Endpoint node, RandomGenerator random) {
    Duration downtime = Faults.shortDuration(random);
    shutDown(node, _ -> cluster.faults().startAfter(node.host(), downtime));
  }

  /// Follows the manual: the host is destroyed only if its shutdown has exited with 0.
  void retire(Endpoint node) {
    int host = node.host();
    shutDown(
        node,
        isSafe -> {
          if (isSafe && cluster.canLoseHost()) {
            journal.add("host " + host + " is retired");
            clients.writes.onRetired(host);
            disksLost++;
            cluster.destroy(host);
          } else {
            cluster.start(host);
          }
        });
  }

  private interface ExitHandler {
    void onExit(boolean isSafe);
  }

  /// The exit code cannot account for a disk that is lost during the shutdown, or before the host is gone.
  private void shutDown(Endpoint node, ExitHandler handler) {
    int host = node.host();
    int lostBefore = disksLost;
    var isSafe = new boolean[1];
    journal.add(node + " shuts down");
    cluster.shutDown(
        node,
        exitsWithZero -> {
          journal.add("the shutdown of " + node + " exits with " + (exitsWithZero ? 0 : 1));
          isSafe[0] = exitsWithZero && disksLost == lostBefore && cluster.hosts().size() > 1;
          if (isSafe[0]) {
            clients.discarded.poll(node); // It may have resolved a conflict since its last request.
            List<Write> handedOver = clients.writes.onSafeShutdown(host);
            handedOver.forEach(write -> clients.requireCopies(host, write::equals, 1));
          }
        },
        () -> handler.onExit(isSafe[0] && disksLost == lostBefore));
  }

  void destroy(int host) {
    if (cluster.canLoseHost()) {
      journal.add("host " + host + " is destroyed");
      cluster.destroy(host);
      onDiskLost(host);
    }
  }

  void wipe(int host, RandomGenerator random) {
    journal.add("host " + host + " restarts with an empty disk");
    cluster.disks().wipe(host);
    onDiskLost(host);
    start(host, random);
  }

  void losePower(Endpoint node, RandomGenerator random) {
    Duration downtime = Faults.shortDuration(random);
    journal.add(node + " loses power for " + Faults.describe(downtime));
    cluster.disks().losePower(node.host());
    clients.writes.onPowerLost(node.host());
    disksLost++;
    cluster.faults().startAfter(node.host(), downtime);
  }

  void backUp(Endpoint node) {
    journal.add(node + " is backed up");
    backups.add(copyOf(node.host(), cluster.disks().backUp(node.host())));
  }

  void copyDisk(Endpoint node, RandomGenerator random) {
    boolean hasMemory = random.nextInt(3) == 0;
    journal.add("the disk of " + node + " is copied" + (hasMemory ? " with its memory" : ""));
    ClusterDisks disks = cluster.disks();
    int host = node.host();
    images.add(copyOf(host, hasMemory ? disks.copyWithMemory(host) : disks.copyImage(host)));
  }

  private DiskCopy copyOf(int host, ClusterDisks.Copy copy) {
    return new DiskCopy(
        host,
        cluster.elapsed(),
        copy,
        clients.writes.heldBy(host),
        recovered.read(cluster.connect(host).orElseThrow()));
  }

  /// @return whether there was a backup
  boolean restore(int host, RandomGenerator random) {
    if (backups.isEmpty()) {
      return false;
    }
    DiskCopy backup = Choices.anyOf(backups, random);
    if (random.nextInt(3) > 0) {
      journal.add("host " + host + " restores the backup " + backup);
      cluster.disks().restore(host, backup.copy());
      onRestored(host, backup);
    } else if (cluster.disks().restoreAsSameActor(host, backup.copy())) {
      journal.add("host " + host + " restores the backup " + backup + " with its own actor ID");
      onRestored(host, backup);
    }
    start(host, random);
    return true;
  }

  /// Writes the rows of a backup again, as an operator does after a wrong delete.
  void recover(Endpoint node, RandomGenerator random) {
    if (backups.isEmpty()) {
      return;
    }
    DiskCopy backup = Choices.anyOf(backups, random);
    Clients.Result result =
        clients.recordChanges(
            node,
            List.of(recovered),
            () ->
                clients.record(
                    node,
                    "db recover service from the backup " + backup,
                    cluster.disks().recover(node, backup.copy(), "service")));
    Rows now = recovered.read(node);
    backup
        .rows()
        .byKey()
        .forEach((key, values) -> {
          if (result.response().error() == null
              && !Objects.equals(values.get("name"), now.row(key).get("name"))) {
            throw new Violation(
                Violation.Rule.WRITES_SURVIVE,
                "%s has recovered the row %s as %s instead of %s"
                    .formatted(node, key, now.row(key), values));
          }
        });
  }

  /// Rolls a host back to an image of its disk, or adds a clone.
  ///
  /// @return whether there was an image
  boolean startOnImage(RandomGenerator random) {
    if (images.isEmpty()) {
      return false;
    }
    DiskCopy image = Choices.anyOf(images, random);
    boolean isClone = random.nextBoolean() || !cluster.hosts().contains(image.source());
    if (isClone && !cluster.canAddHost()) {
      return false;
    }
    int host = isClone ? cluster.addHost() : image.source();
    journal.add("host " + host + " starts on the image " + image);
    cluster.disks().restore(host, image.copy());
    onRestored(host, image);
    isolateSometimes(host, random);
    cluster.disks().resume(host, image.copy());
    return true;
  }

  private void onRestored(int host, DiskCopy copy) {
    onDiskLost(host);
    copy.writes().forEach(write -> write.holders.add(host));
  }

  private void onDiskLost(int host) {
    clients.writes.onDiskLost(host);
    disksLost++;
  }

  /// Starts all hosts of a settled cluster from one backup, as a new cluster.
  void reseed(int source) {
    journal.add("the cluster is reseeded from host " + source);
    DiskCopy backup = copyOf(source, cluster.disks().backUpForReseed(source));
    cluster.hosts().forEach(host -> cluster.disks().restore(host, backup.copy()));
    clients.writes.onReseed(backup.writes(), cluster.hosts());
    backups.clear();
    images.clear();
    cluster.hosts().forEach(cluster::start);
  }
}
