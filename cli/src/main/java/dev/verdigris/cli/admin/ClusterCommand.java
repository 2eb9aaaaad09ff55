package dev.verdigris.cli.admin;

import dev.verdigris.admin.AdminCommand;
import dev.verdigris.admin.BasicCommand;
import dev.verdigris.admin.LagReply;
import dev.verdigris.admin.MemberReply;
import dev.verdigris.admin.MembershipStateReply;
import dev.verdigris.cli.support.CommandFailedException;
import dev.verdigris.cli.support.CommandGroup;
import dev.verdigris.cli.support.JsonOption;
import dev.verdigris.cli.support.ListColumn;
import dev.verdigris.cli.support.ListFormat;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// The `cluster` command, which inspects and changes a node's cluster membership.
@Command(
    name = "cluster",
    description =
        "Compare a node's rows with its peers, show its replication statistics, or move it to"
            + " another cluster.",
    subcommands = ClusterVerifyCommand.class)
public final class ClusterCommand extends CommandGroup {
  ClusterCommand() {}

  @Command(
      name = "members",
      description =
          "Superseded by `verdigris members`. List the other nodes that are up, with their names"
              + " and releases.")
  void members(@Mixin ListFormat format) {
    boolean hasMembers;
    if (format.isTable()) {
      List<MemberReply> members = fetch(BasicCommand.MEMBERS, MemberReply::fromJson);
      printRows(
          List.of("name", "release", "address", "actor"),
          members.stream()
              .sorted(Comparator.comparing(each -> orEmpty(each.name())))
              .map(each ->
                  Arrays.<@Nullable Object>asList(
                      orEmpty(each.name()),
                      orEmpty(each.release()),
                      each.state().address(),
                      each.id())));
      hasMembers = !members.isEmpty();
    } else {
      hasMembers = send(BasicCommand.MEMBERS);
    }
    if (!hasMembers) {
      printHint(
          "verdigris: no other node is up; if you expected one, run `verdigris doctor` to find out"
              + " why it is unreachable");
    }
  }

  private static String orEmpty(@Nullable String text) {
    return text == null ? "" : text;
  }

  @Command(
      name = "membership-states",
      description =
          "Superseded by `verdigris members`. List all known nodes, including those that are down.")
  void membershipStates(@Mixin ListFormat format) {
    if (!format.isTable()) {
      send(BasicCommand.MEMBERSHIP_STATES);
      return;
    }
    List<ListColumn<MembershipStateReply>> columns =
        List.of(
            new ListColumn<>("name", MembershipStateReply::name),
            new ListColumn<>("address", each -> each.identity().address()),
            new ListColumn<>("state", MembershipStateReply::state),
            new ListColumn<>("actor", each -> each.identity().actorId()));
    printList(
        columns,
        fetch(BasicCommand.MEMBERSHIP_STATES, MembershipStateReply::fromJson).stream()
            .sorted(Comparator.comparing(each -> orEmpty(each.name())))
            .toList(),
        "this node knows no other node");
  }

  @Command(
      name = "lag",
      description = {
        "Show the replication lag of this node, then that of each member as of the last sync with"
            + " it."
      })
  void lag(@Mixin ListFormat format) {
    List<ListColumn<LagReply>> columns =
        List.of(
            new ListColumn<>(
                "name", row -> row instanceof LagReply.OfPeer peer ? peer.name() : "(this node)"),
            new ListColumn<>(
                "address", row -> row instanceof LagReply.OfPeer peer ? peer.address() : null),
            new ListColumn<>("versions", LagReply::knownVersions),
            new ListColumn<>("seconds", LagReply::knownSeconds),
            new ListColumn<>(
                "reported_seconds_ago",
                row -> row instanceof LagReply.OfPeer peer ? peer.reportAgeSeconds() : null));
    sendAndPrintList(
        BasicCommand.CLUSTER_LAG, LagReply::fromJson, format, columns, "the node reports no lag");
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
          "Superseded by `verdigris node remove`, which also removes the certificate and the"
              + " services. Declare that a node is permanently gone, so that no node expects it any"
              + " more.")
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
  void stats(@Mixin JsonOption json) {
    send(BasicCommand.STATS, json);
  }
}
