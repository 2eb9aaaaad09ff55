package dev.verdigris.cli.admin;

import dev.verdigris.admin.HealthReply;
import dev.verdigris.admin.LagReply;
import dev.verdigris.admin.ProblemReply;
import dev.verdigris.admin.StatusReply;
import dev.verdigris.cli.output.TimeText;
import dev.verdigris.cli.sql.TerminalText;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// Formats the replies of `status` and `health` for a person.
final class StatusText {
  private final List<String> lines = new ArrayList<>();

  private StatusText() {}

  static String of(HealthReply health) {
    var text = new StatusText();
    text.addHealth(health);
    return String.join("\n", text.lines);
  }

  static String of(StatusReply status) {
    var text = new StatusText();
    StatusReply.Instance node = status.instance();
    if (node.name() != null) {
      text.add("Node", node.name());
    }
    text.addHealth(status.health());
    text.add("Database", status.database().path() + " (" + size(status.database().bytes()) + ")");
    if (status.conflicts() > 0) {
      text.add("Conflicts", count(status.conflicts(), "row") + "; see `verdigris db conflicts`");
    }
    if (status.recentDiscards() > 0) {
      text.add(
          "Discarded",
          count(status.recentDiscards(), "write")
              + " in the last hour; see `verdigris db conflicts`");
    }
    text.add("Live queries", String.valueOf(status.liveQueries()));
    text.add("API", String.join(", ", node.api()));
    text.add("Gossip", node.gossip());
    text.add("Release", node.version());
    text.add("Started", TimeText.of(Instant.parse(node.started())) + ", process " + node.pid());
    text.add("Actor ID", node.actorId());
    text.add("Cluster ID", String.valueOf(node.clusterId()));
    return String.join("\n", text.lines);
  }

  private void addHealth(HealthReply health) {
    List<ProblemReply> problems = health.problems();
    add(
        "Health",
        (health.condition().isHealthy() ? "healthy" : "unhealthy")
            + (problems.isEmpty()
                ? ""
                : ", with " + count(problems.size(), "problem") + "; see `verdigris doctor`"));
    problems.forEach(each -> add("Problem", each.message() + " (" + each.code() + ")"));
    add("Peers", peers(health.members()));
    add("Lag", lag(health));
    add("Disk", size(health.condition().diskFreeBytes()) + " free");
  }

  private static String peers(HealthReply.Members members) {
    String others =
        (members.suspected() > 0 ? ", " + members.suspected() + " suspected" : "")
            + (members.down() > 0 ? ", " + members.down() + " down" : "");
    return members.alive()
        + " alive"
        + (others.isEmpty() ? "" : others + "; see `verdigris members`");
  }

  private static String lag(HealthReply health) {
    LagReply.Total behind = health.behind();
    String waiting =
        health.waiting() > 0 ? "; " + count(health.waiting(), "changeset") + " queued" : "";
    if (behind.versions() > 0) {
      return "%s missing for %d s%s"
          .formatted(
              count(behind.versions(), "transaction"), Math.round(behind.seconds()), waiting);
    }
    return (behind.peers() > 0 ? "none" : "unknown, because no peer is up") + waiting;
  }

  private void add(String name, String value) {
    lines.add("%-13s %s".formatted(name, TerminalText.visible(value)));
  }

  private static String count(long number, String noun) {
    return number + " " + noun + (number == 1 ? "" : "s");
  }

  private static String size(long bytes) {
    return bytes < 1L << 30
        ? String.format(Locale.ROOT, "%.1f MiB", bytes / 0x1p20)
        : String.format(Locale.ROOT, "%.1f GiB", bytes / 0x1p30);
  }
}
