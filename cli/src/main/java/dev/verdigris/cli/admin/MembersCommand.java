package dev.verdigris.cli.admin;

import dev.verdigris.admin.BasicCommand;
import dev.verdigris.admin.HostReply;
import dev.verdigris.cli.output.PrettyJson;
import dev.verdigris.cli.output.TimeText;
import dev.verdigris.cli.support.CliCommand;
import dev.verdigris.discovery.hosts.Host;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Prints one line for each host of the cluster.
@Command(
    name = "members",
    description =
        "List the hosts as this node sees them, with their state and since when, release, role and"
            + " distance.")
public final class MembersCommand extends CliCommand implements Runnable {
  private static final List<String> COLUMNS =
      List.of("name", "address", "state", "since", "release", "role", "distance");

  private enum Role {
    SIGNER,
    MEMBER,
    UNATTENDED,
    REVOKED
  }

  @Parameters(
      paramLabel = "TEXT",
      arity = "0..1",
      description = "List only the hosts whose name or address contains this.")
  private String text = "";

  @Option(
      names = "--state",
      paramLabel = "STATE",
      split = ",",
      description =
          "List only these states: alive, unsupervised, maintenance, critical, unreachable, down,"
              + " left or removed (default: all but removed).")
  private List<Host.State> states = new ArrayList<>();

  @Option(
      names = "--problems",
      description = "List only the hosts that are not alive, or are suspected or flapping.")
  private boolean onlyProblems;

  @Option(
      names = "--role",
      paramLabel = "ROLE",
      description = "List only this role: signer, member, unattended or revoked.")
  private @Nullable Role role;

  @Option(names = "--release", paramLabel = "VERSION", description = "List only this release.")
  private @Nullable String release;

  @Option(names = "--json", description = "Print a JSON array, which includes the actor IDs.")
  private boolean json;

  MembersCommand() {}

  @Override
  public void run() {
    List<HostReply> hosts =
        fetch(BasicCommand.HOSTS, HostReply::fromJson).stream().filter(this::matches).toList();
    if (json) {
      printLine(PrettyJson.of(hosts.stream().map(HostReply::toJson).toList()));
    } else if (hosts.isEmpty()) {
      printHint("verdigris: no host matches");
    } else {
      printRows(COLUMNS, hosts.stream().map(MembersCommand::row));
      if (hosts.stream().anyMatch(host -> host.state().equals(Host.State.UNSUPERVISED.label()))) {
        printHint("unsupervised: the agent is down, but its host still responds");
      }
    }
  }

  private boolean matches(HostReply host) {
    String wanted = text.toLowerCase(Locale.ROOT);
    return (host.name().toLowerCase(Locale.ROOT).contains(wanted)
            || host.address().contains(wanted))
        && (states.isEmpty()
            ? !host.isRemoved()
            : states.stream().anyMatch(each -> each.label().equals(host.state())))
        && !(onlyProblems && state(host).equals(Host.State.ALIVE.label()))
        && (role == null || role.name().equalsIgnoreCase(host.role()))
        && (release == null || release.equals(host.release()));
  }

  private static List<@Nullable Object> row(HostReply host) {
    return Stream.of(
            host.name(),
            host.address(),
            state(host),
            host.since() == null ? "" : TimeText.of(host.since()),
            host.release(),
            host.role(),
            distance(host))
        .<@Nullable Object>map(cell -> cell.isEmpty() ? "-" : cell)
        .toList();
  }

  private static String state(HostReply host) {
    return host.state()
        + (host.agent().equals("suspect") ? ",suspected" : "")
        + (host.isFlapping() ? ",flapping" : "");
  }

  private static String distance(HostReply host) {
    if (host.isSelf()) {
      return "self";
    }
    return host.rttMillis() == null ? "" : String.format(Locale.ROOT, "%.1fms", host.rttMillis());
  }
}
