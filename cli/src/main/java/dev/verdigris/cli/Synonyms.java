package dev.verdigris.cli;

import java.util.Map;

/// Leads from the commands of Consul and similar programs to the ones that do their work here.
final class Synonyms {
  static final Map<String, String> ADVICE =
      Map.ofEntries(
          Map.entry("version", "Use `verdigris --version`."),
          Map.entry("leave", "Use `verdigris node leave`."),
          Map.entry("force-leave", "Use `verdigris node remove`."),
          Map.entry(
              "catalog",
              "Use `verdigris service list` for services, and `verdigris members` for hosts."),
          Map.entry("services", "Use `verdigris service`."),
          Map.entry("maint", "Use `verdigris service maintenance`."),
          Map.entry("nodes", "Use `verdigris members`."),
          Map.entry("hosts", "Use `verdigris members`."),
          Map.entry("rtt", "Use `verdigris members`."),
          Map.entry("info", "Use `verdigris status`."),
          Map.entry("debug", "Use `verdigris doctor`, with --bundle for a bug report."),
          Map.entry("validate", "Use `verdigris config check`."),
          Map.entry("snapshot", "Use `verdigris backup` or `verdigris restore`."),
          Map.entry("acl", "Use `verdigris user`."),
          Map.entry("watch", "Use `verdigris template`, or `verdigris query` with --watch."),
          Map.entry("start", "Use `verdigris agent`, or start the systemd service."),
          Map.entry("stop", "Use `verdigris shutdown`, or stop the systemd service."),
          Map.entry("ui", "Use `verdigris console`."));

  private Synonyms() {}
}
