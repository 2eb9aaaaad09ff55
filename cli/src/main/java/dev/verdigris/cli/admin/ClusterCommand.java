package dev.verdigris.cli.admin;

import dev.verdigris.admin.AdminCommand;
import dev.verdigris.admin.BasicCommand;
import dev.verdigris.admin.JsonFields;
import dev.verdigris.cli.support.CommandFailedException;
import dev.verdigris.cli.support.CommandGroup;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The `cluster` command, which inspects and changes a node's cluster membership.
@Command(
    name = "cluster",
    description =
        "Inspect or change a node's cluster membership, or compare its rows with its peers.",
    subcommands = ClusterVerifyCommand.class)
public final class ClusterCommand extends CommandGroup {
  ClusterCommand() {}

  @Command(
      name = "members",
      description = "List the other nodes that are up, with their names and releases.")
  void members(
      @Option(names = "--table", description = "Print a table instead of JSON.") boolean isTable) {
    if (isTable) {
      List<Map<?, ?>> members = new ArrayList<>(JsonFields.objects(ask(BasicCommand.MEMBERS)));
      members.sort(Comparator.comparing(each -> JsonFields.text(each, "name")));
      printTable(
          List.of("name", "release", "address", "actor"),
          members,
          each ->
              Arrays.<@Nullable Object>asList(
                  JsonFields.text(each, "name"),
                  JsonFields.text(each, "release"),
                  JsonFields.at(each, "state", "addr"),
                  each.get("id")));
      return;
    }
    sendAndPrintList(
        BasicCommand.MEMBERS,
        "no other node is up; if you expected one, run `verdigris doctor` to find out why it is"
            + " unreachable");
  }

  @Command(
      name = "membership-states",
      description = "List all known nodes, including those that are down.")
  void membershipStates() {
    send(BasicCommand.MEMBERSHIP_STATES);
  }

  @Command(
      name = "lag",
      description = {
        "Show the replication lag of this node, then that of each member as of the last sync with"
            + " it."
      })
  void lag() {
    send(BasicCommand.CLUSTER_LAG);
  }

  @Command(name = "rejoin", description = "Rejoin the cluster with a new membership identity.")
  void rejoin() {
    send(BasicCommand.REJOIN);
  }

  @Command(
      name = "confirm-members",
      description =
          "Do nothing, and succeed. Existing scripts may call it; tombstone collection"
              + " needs no quorum.")
  void confirmMembers() {
    send(BasicCommand.CONFIRM_MEMBERS);
  }

  @Command(
      name = "remove",
      description =
          "Declare that a node is permanently gone, so that no node expects it"
              + " any more. `node remove` also removes its certificate and its services.")
  void remove(
      @Parameters(paramLabel = "ACTOR", description = "Actor ID or name of a member that is down.")
          String actor) {
    send(new AdminCommand.RemoveMember(Actors.resolve(actor, target())));
  }

  @Command(
      name = "set-id",
      description = "Move the node to another cluster. The node keeps its data.")
  void setId(@Parameters(paramLabel = "ID", description = "Cluster ID, from 0 to 65535.") int id) {
    if (id < 0 || id > 0xffff) {
      throw new CommandFailedException("the cluster ID must be between 0 and 65535, not " + id);
    }
    send(new AdminCommand.SetClusterId(id));
  }

  @Command(name = "stats", description = "Show broadcast, sync and transport statistics.")
  void stats() {
    send(BasicCommand.STATS);
  }
}
