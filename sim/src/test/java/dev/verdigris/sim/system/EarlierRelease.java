package dev.verdigris.sim.system;

import dev.verdigris.sim.ClusterDisks;
import dev.verdigris.sim.SystemCluster;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/// Starts a cluster from a backup that a real node of an earlier release has written. That node has run the
/// first two migrations of [MigratedApplication], and inserted three rows. The script `record` in the resource
/// directory `releases` adds the backup of another release.
final class EarlierRelease {
  /// The first has replaced the table in its rebuild, and the second has rebuilt it in place.
  private static final List<String> RELEASES = List.of("0.6.0", "0.7.0");

  private static final int ROWS = 3;

  private EarlierRelease() {}

  static List<Migration> migrations() {
    Migration first = Migration.first(/* hasUniquePhones= */ true);
    return List.of(
        first, first.rebuild(Migration.RebuildStyle.RENAME_COPY, /* changesType= */ false));
  }

  /// Starts the first host, or all of them, from the backup. The others will start empty.
  static void start(Clients clients, MigratedApplication application, RandomGenerator random) {
    SystemCluster cluster = clients.cluster;
    String release = Choices.anyOf(RELEASES, random);
    List<Integer> hosts = random.nextBoolean() ? cluster.hosts() : List.of(0);
    clients.journal.add("the hosts " + hosts + " restore a backup of release " + release);
    ClusterDisks.Copy backup = ClusterDisks.backupOfRelease(release);
    for (int host : hosts) {
      cluster.disks().restore(host, backup);
      cluster.start(host);
    }
    Rows rows = Rows.none();
    for (int id = 0; id < ROWS; id++) {
      String phone = Integer.toString(MigratedApplication.FIRST_PHONE + id);
      rows.byKey().put(Integer.toString(id), Map.of("name", "v-" + id, "phone", phone));
    }
    application.recordPast(cluster.connect(0).orElseThrow(), rows, hosts);
  }
}
