package dev.verdigris.cli.db;

import dev.verdigris.backup.Restore;
import dev.verdigris.backup.Restore.UnverifiedUsers;
import dev.verdigris.cli.support.ClusterAuthorities;
import dev.verdigris.cli.support.Target;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The decisions that `restore` and `reseed` may need.
final class RestoreOptions {
  private enum Decision {
    KEEP,
    REMOVE
  }

  @Option(
      names = "--unverified-users",
      paramLabel = "ACTION",
      defaultValue = "${env:VERDIGRIS_UNVERIFIED_USERS}",
      description =
          "`keep` or `remove` the backup's users if the node's database cannot tell whether they"
              + " were removed later (default: the variable VERDIGRIS_UNVERIFIED_USERS, or else"
              + " list them and fail). Removal affects the whole cluster.")
  private @Nullable Decision decision;

  @Option(
      names = "--same-cluster",
      description = "Accept a backup that this cluster made before its CA was replaced.")
  private boolean isSameCluster;

  Restore.Policy policy(Target target) {
    return new Restore.Policy(
        ClusterAuthorities.of(target),
        isSameCluster,
        switch (decision) {
          case null -> UnverifiedUsers.REJECT;
          case KEEP -> UnverifiedUsers.KEEP;
          case REMOVE -> UnverifiedUsers.REMOVE;
        });
  }
}
