package dev.verdigris.cli.setup;

import dev.verdigris.admin.AdminCommand;
import dev.verdigris.admin.BasicCommand;
import dev.verdigris.admin.HostReply;
import dev.verdigris.cli.support.CommandGroup;
import dev.verdigris.cli.support.ListColumn;
import dev.verdigris.cli.support.ListFormat;
import dev.verdigris.cli.support.NodeStop;
import dev.verdigris.discovery.admin.ServiceRequest;
import dev.verdigris.pki.CertifiedNodeReply;
import dev.verdigris.pki.PkiRequest;
import java.util.HashMap;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// The `node` command, which retires hosts, and manages the certificates that `init` and `join` have issued.
@Command(
    name = "node",
    description = "Leave, remove a node, or list, revoke or renew the certificates of nodes.")
public final class NodeCommand extends CommandGroup {
  NodeCommand() {}

  @Command(name = "list", description = "List the nodes with unexpired certificates.")
  void list(@Mixin ListFormat format) {
    if (!format.isTable()) {
      send(new PkiRequest.ListNodes());
      return;
    }
    var states = new HashMap<String, String>();
    fetch(BasicCommand.HOSTS, HostReply::fromJson)
        .forEach(host -> states.put(host.name(), host.state()));
    List<ListColumn<CertifiedNodeReply>> columns =
        List.of(
            new ListColumn<>("name", CertifiedNodeReply::name),
            new ListColumn<>("addr", CertifiedNodeReply::address),
            // A revoked node may have a successor with the same name.
            new ListColumn<>(
                "state",
                node -> node.isRevoked() ? "revoked" : states.getOrDefault(node.name(), "unknown")),
            new ListColumn<>("signer", CertifiedNodeReply::isSigner),
            new ListColumn<>("expires", CertifiedNodeReply::expires),
            new ListColumn<>("id", CertifiedNodeReply::id));
    printList(
        columns,
        fetch(new PkiRequest.ListNodes(), CertifiedNodeReply::fromJson),
        "no certificate is known yet");
  }

  @Command(
      name = "revoke",
      description =
          "Disconnect a node from the whole cluster, and stop its renewals. Unless the node is"
              + " down, run it on a signer.")
  void revoke(
      @Parameters(paramLabel = "NODE", description = "The node's name or ID.") String node) {
    send(new PkiRequest.RevokeNode(node));
  }

  @Command(
      name = "leave",
      description =
          "Take this node's service instances out of every node's answers at once, and stop it."
              + " They return when it starts again.")
  void leave() {
    NodeStop.stop(target(), () -> send(new ServiceRequest.Leave()));
  }

  @Command(
      name = "remove",
      description =
          "Retire a host that is down: remove it from the membership and the catalog, and revoke"
              + " its certificate. Run it on any other node.")
  void remove(
      @Parameters(paramLabel = "NODE", description = "The node's name or actor ID.") String node) {
    send(new AdminCommand.RemoveNode(node));
  }

  @Command(name = "renew", description = "Replace this node's key and certificate now.")
  void renew() {
    send(new PkiRequest.Renew());
  }
}
