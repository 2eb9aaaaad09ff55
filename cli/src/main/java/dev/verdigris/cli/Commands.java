package dev.verdigris.cli;

import dev.verdigris.cli.admin.ActorCommand;
import dev.verdigris.cli.admin.BridgeCommand;
import dev.verdigris.cli.admin.ClusterCommand;
import dev.verdigris.cli.admin.HealthCommand;
import dev.verdigris.cli.admin.LogCommand;
import dev.verdigris.cli.admin.MembersCommand;
import dev.verdigris.cli.admin.PlumtreeCommand;
import dev.verdigris.cli.admin.ReloadCommand;
import dev.verdigris.cli.admin.ReloadDictsCommand;
import dev.verdigris.cli.admin.ShutdownCommand;
import dev.verdigris.cli.admin.StatementsCommand;
import dev.verdigris.cli.admin.StatusCommand;
import dev.verdigris.cli.admin.SubsCommand;
import dev.verdigris.cli.admin.SyncCommand;
import dev.verdigris.cli.agent.AgentCommand;
import dev.verdigris.cli.config.ConfigCommand;
import dev.verdigris.cli.consul.ConsulCommand;
import dev.verdigris.cli.db.BackupCommand;
import dev.verdigris.cli.db.DbCommand;
import dev.verdigris.cli.db.ImportCommand;
import dev.verdigris.cli.db.ReseedCommand;
import dev.verdigris.cli.db.RestoreCommand;
import dev.verdigris.cli.demo.DemoCommand;
import dev.verdigris.cli.devcluster.DevclusterCommand;
import dev.verdigris.cli.discovery.ServiceCommand;
import dev.verdigris.cli.doctor.DoctorCommand;
import dev.verdigris.cli.kv.KvCommand;
import dev.verdigris.cli.load.LoadCommand;
import dev.verdigris.cli.query.ExecCommand;
import dev.verdigris.cli.query.QueryCommand;
import dev.verdigris.cli.security.AccessCommand;
import dev.verdigris.cli.security.ConsoleCommand;
import dev.verdigris.cli.security.TlsCommand;
import dev.verdigris.cli.security.UserCommand;
import dev.verdigris.cli.setup.CaCommand;
import dev.verdigris.cli.setup.InitCommand;
import dev.verdigris.cli.setup.JoinCommand;
import dev.verdigris.cli.setup.JoinTokenCommand;
import dev.verdigris.cli.setup.NodeCommand;
import dev.verdigris.cli.sim.SimCommand;
import dev.verdigris.cli.template.TemplateCommand;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// The top-level commands, in the order in which `help --all` lists them.
///
/// Picocli takes about 10 ms to inspect each command class, so only the commands that the arguments
/// may refer to are registered.
final class Commands {
  /// The commands for one task.
  record Group(String heading, List<Map.Entry<String, Class<?>>> commands) {}

  static final List<Group> GROUPS =
      List.of(
          new Group(
              "Try it",
              List.of(
                  Map.entry("demo", DemoCommand.class),
                  Map.entry("devcluster", DevclusterCommand.class),
                  Map.entry("sim", SimCommand.class))),
          new Group(
              "Set up a cluster",
              List.of(
                  Map.entry("init", InitCommand.class),
                  Map.entry("join", JoinCommand.class),
                  Map.entry("agent", AgentCommand.class),
                  Map.entry("join-token", JoinTokenCommand.class),
                  Map.entry("node", NodeCommand.class),
                  Map.entry("ca", CaCommand.class))),
          new Group(
              "Discover services",
              List.of(
                  Map.entry("service", ServiceCommand.class),
                  Map.entry("kv", KvCommand.class),
                  Map.entry("template", TemplateCommand.class),
                  Map.entry("consul", ConsulCommand.class))),
          new Group(
              "Read and write data",
              List.of(
                  Map.entry("query", QueryCommand.class),
                  Map.entry("exec", ExecCommand.class),
                  Map.entry("load", LoadCommand.class))),
          new Group(
              "Monitor and diagnose",
              List.of(
                  Map.entry("members", MembersCommand.class),
                  Map.entry("status", StatusCommand.class),
                  Map.entry("doctor", DoctorCommand.class),
                  Map.entry("console", ConsoleCommand.class),
                  Map.entry("health", HealthCommand.class),
                  Map.entry("cluster", ClusterCommand.class),
                  Map.entry("bridge", BridgeCommand.class),
                  Map.entry("statements", StatementsCommand.class))),
          new Group(
              "Configure and stop a node",
              List.of(
                  Map.entry("config", ConfigCommand.class),
                  Map.entry("reload", ReloadCommand.class),
                  Map.entry("shutdown", ShutdownCommand.class))),
          new Group(
              "Control access",
              List.of(
                  Map.entry("user", UserCommand.class),
                  Map.entry("access", AccessCommand.class),
                  Map.entry("tls", TlsCommand.class))),
          new Group(
              "Back up and recover",
              List.of(
                  Map.entry("backup", BackupCommand.class),
                  Map.entry("restore", RestoreCommand.class),
                  Map.entry("reseed", ReseedCommand.class),
                  Map.entry("db", DbCommand.class))),
          new Group(
              "Debug",
              List.of(
                  Map.entry("log", LogCommand.class),
                  Map.entry("sync", SyncCommand.class),
                  Map.entry("subs", SubsCommand.class),
                  Map.entry("actor", ActorCommand.class))),
          new Group(
              "Get help",
              List.of(
                  Map.entry("help", HelpCommand.class),
                  Map.entry("completion", CompletionCommand.class),
                  Map.entry("train-start", AotTrainingCommand.class))),
          new Group(
              "Move from Corrosion",
              List.of(
                  Map.entry("import", ImportCommand.class),
                  Map.entry("reload-dicts", ReloadDictsCommand.class),
                  Map.entry("plumtree", PlumtreeCommand.class))));

  static final Map<String, Class<?>> ALL = inOrder();

  /// Commands that need the complete command tree.
  private static final Set<String> NEED_FULL_TREE = Set.of("help", "completion");

  private Commands() {}

  private static Map<String, Class<?>> inOrder() {
    var map = new LinkedHashMap<String, Class<?>>();
    for (Group group : GROUPS) {
      group.commands().forEach(entry -> map.put(entry.getKey(), entry.getValue()));
    }
    return Collections.unmodifiableMap(map);
  }

  /// Returns the commands whose names appear in `arguments`. Returns all commands if none appears,
  /// because the help or a suggestion must then be printed.
  static Set<String> requiredFor(String... arguments) {
    Set<String> named =
        Arrays.stream(arguments).filter(ALL::containsKey).collect(Collectors.toSet());
    return named.isEmpty() || !Collections.disjoint(named, NEED_FULL_TREE) ? ALL.keySet() : named;
  }
}
