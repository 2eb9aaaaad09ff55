package dev.verdigris.cli;

import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// The commands behind `verdigris`, in the order of its help.
///
/// What picocli has to know of each takes it some ten milliseconds to find out, so a command line
/// gets only those that it may mean.
final class Commands {
  static final Map<String, Class<?>> ALL =
      inOrder(
          List.of(
              Map.entry("agent", AgentCommand.class),
              Map.entry("demo", DemoCommand.class),
              Map.entry("devcluster", DevclusterCommand.class),
              Map.entry("query", QueryCommand.class),
              Map.entry("exec", ExecCommand.class),
              Map.entry("template", TemplateCommand.class),
              Map.entry("reload", ReloadCommand.class),
              Map.entry("doctor", DoctorCommand.class),
              Map.entry("status", StatusCommand.class),
              Map.entry("health", HealthCommand.class),
              Map.entry("shutdown", ShutdownCommand.class),
              Map.entry("cluster", ClusterCommand.class),
              Map.entry("sync", SyncCommand.class),
              Map.entry("subs", SubsCommand.class),
              Map.entry("actor", ActorCommand.class),
              Map.entry("db", DbCommand.class),
              Map.entry("backup", BackupCommand.class),
              Map.entry("restore", RestoreCommand.class),
              Map.entry("reseed", ReseedCommand.class),
              Map.entry("import", ImportCommand.class),
              Map.entry("consul", ConsulCommand.class),
              Map.entry("config", ConfigCommand.class),
              Map.entry("log", LogCommand.class),
              Map.entry("tls", TlsCommand.class),
              Map.entry("access", AccessCommand.class),
              Map.entry("sim", SimCommand.class),
              Map.entry("reload-dicts", ReloadDictsCommand.class),
              Map.entry("plumtree", PlumtreeCommand.class),
              Map.entry("help", HelpCommand.class),
              Map.entry("completion", CompletionCommand.class),
              Map.entry("train-start", AotTrainingCommand.class)));

  /// They speak of the others.
  private static final Set<String> NEED_ALL = Set.of("help", "completion", "train-start");

  private Commands() {}

  private static Map<String, Class<?>> inOrder(List<Map.Entry<String, Class<?>>> entries) {
    var map = new LinkedHashMap<String, Class<?>>();
    entries.forEach(entry -> map.put(entry.getKey(), entry.getValue()));
    return Collections.unmodifiableMap(map);
  }

  /// Those that `arguments` can mean: one of them is the command, if any is. All of them if there
  /// is none, since then the help or a suggestion is wanted.
  static Set<String> namedIn(String... arguments) {
    Set<String> named =
        Arrays.stream(arguments).filter(ALL::containsKey).collect(Collectors.toSet());
    return named.isEmpty() || !Collections.disjoint(named, NEED_ALL) ? ALL.keySet() : named;
  }
}
