package dev.verdigris.cli;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.UsageMessageSpec;

/// The usage examples in each command's help. Every example can be pasted into a shell.
final class Examples {
  /// The examples by command path, without the leading `verdigris`.
  static final Map<String, List<String>> BY_COMMAND =
      Map.ofEntries(
          Map.entry(
              "",
              List.of(
                  "verdigris demo",
                  "verdigris init",
                  "verdigris service list",
                  "verdigris help query")),
          Map.entry(
              "agent",
              List.of(
                  "verdigris agent --dev", "verdigris agent --config /etc/verdigris/config.toml")),
          Map.entry("demo", List.of("verdigris demo", "verdigris demo --input rows.csv --keep")),
          Map.entry(
              "devcluster",
              List.of(
                  "verdigris devcluster --nodes 3",
                  "verdigris devcluster cluster.txt",
                  "verdigris devcluster cluster.txt --statedir state --schemadir schema",
                  "verdigris devcluster --nodes 5 --latency 50ms --loss 1%",
                  "verdigris devcluster --regions 3")),
          Map.entry(
              "bridge",
              List.of(
                  "verdigris --gateway bridge status", "verdigris --gateway bridge release apps")),
          Map.entry(
              "load",
              List.of(
                  "verdigris load --create hosts hosts.csv",
                  "verdigris load --upsert apps apps.json",
                  "verdigris load --dry-run events < events.jsonl")),
          Map.entry(
              "query",
              List.of(
                  "verdigris query",
                  "verdigris query 'SELECT name, port FROM apps ORDER BY name'",
                  "verdigris query --param web 'SELECT port FROM apps WHERE name = ?'",
                  "verdigris query --format csv --header 'SELECT * FROM apps' > apps.csv",
                  "verdigris query --watch 'SELECT name, port FROM apps'",
                  "verdigris query --api-addr node-7:8080 < report.sql")),
          Map.entry(
              "exec",
              List.of(
                  "verdigris exec \"INSERT INTO apps (name, port) VALUES ('web', 80)\"",
                  "verdigris exec --param web --param-json 80 'INSERT INTO apps VALUES (?, ?)'",
                  "verdigris exec --file changes.sql")),
          Map.entry(
              "template",
              List.of(
                  "verdigris template --once apps.rhai:apps.txt",
                  "verdigris template 'hosts.rhai:/etc/hosts.apps:systemctl reload dnsmasq'")),
          Map.entry(
              "service",
              List.of(
                  "verdigris service register --name web --port 80 --http http://localhost/up",
                  "verdigris service register web.json",
                  "verdigris service list web",
                  "verdigris service history web --since 12h",
                  "verdigris service maintenance on web --reason deploy",
                  "verdigris service deregister web")),
          Map.entry(
              "kv",
              List.of(
                  "verdigris kv put web/color blue",
                  "verdigris kv get web/color",
                  "verdigris kv recover --recurse web/",
                  "verdigris kv export web/ > web.json",
                  "verdigris kv import web.json")),
          Map.entry(
              "init",
              List.of("verdigris init", "verdigris init --advertise 10.0.0.7 --uses 2 --ttl 15m")),
          Map.entry(
              "join",
              List.of(
                  "verdigris join \"$TOKEN\"",
                  "verdigris join --advertise db2.example --token-file token.txt")),
          Map.entry(
              "join-token",
              List.of("verdigris join-token create --uses 1", "verdigris join-token list")),
          Map.entry(
              "members",
              List.of(
                  "verdigris members",
                  "verdigris members --problems",
                  "verdigris members web- --state down,left --json")),
          Map.entry("node", List.of("verdigris node remove web-3", "verdigris node leave")),
          Map.entry(
              "ca",
              List.of("verdigris ca status", "verdigris ca rotate --ca-key /media/key/ca.key")),
          Map.entry("reload", List.of("verdigris reload", "verdigris reload --allow-destructive")),
          Map.entry("cluster", List.of("verdigris cluster verify", "verdigris cluster set-id 7")),
          Map.entry("sync", List.of("verdigris sync lag", "verdigris sync generate | jq .heads")),
          Map.entry("subs", List.of("verdigris subs list")),
          Map.entry("db", List.of("verdigris db check", "verdigris db digest")),
          Map.entry(
              "db check",
              List.of("verdigris db check", "verdigris db check --db-path backup.db --json")),
          Map.entry(
              "db blame",
              List.of("verdigris db blame service 42", "verdigris db blame --json tag web-1 prod")),
          Map.entry(
              "db recover",
              List.of(
                  "verdigris db recover --from backup.db --table orders --dry-run",
                  "verdigris db recover --from backup.db --table orders --where 'customer = 7'")),
          Map.entry("backup", List.of("verdigris backup /var/backups/node.db")),
          Map.entry(
              "restore",
              List.of(
                  "verdigris restore /var/backups/node.db",
                  "verdigris restore --self-actor-id /var/backups/node.db")),
          Map.entry("log", List.of("verdigris log set info,http=debug", "verdigris log reset")),
          Map.entry(
              "config",
              List.of(
                  "verdigris config check --config new.toml",
                  "verdigris config check --show",
                  "verdigris config show")),
          Map.entry(
              "consul",
              List.of(
                  "verdigris consul check",
                  "verdigris consul import --dry-run",
                  "verdigris consul compare",
                  "verdigris consul take-over --exec 'systemctl disable --now consul'",
                  "verdigris consul finish",
                  "verdigris consul sync")),
          Map.entry("import", List.of("verdigris import --from corrosion.db --to verdigris.db")),
          Map.entry(
              "tls",
              List.of(
                  "verdigris tls ca generate",
                  "verdigris tls server generate 10.0.0.7 fd00::7",
                  "verdigris tls client generate")),
          Map.entry(
              "access",
              List.of(
                  "verdigris access password",
                  "verdigris access password --user app",
                  "verdigris access token")),
          Map.entry(
              "sim",
              List.of(
                  "verdigris sim --nodes 200 --histogram",
                  "verdigris sim --scenario crash --seed 7 --json")),
          Map.entry("help", List.of("verdigris help db check", "verdigris help --all")),
          Map.entry(
              "completion",
              List.of(
                  "source <(verdigris completion bash)",
                  "verdigris completion fish > ~/.config/fish/completions/verdigris.fish")));

  private Examples() {}

  /// Adds the examples to the help of each command that is registered with `root`.
  static CommandLine addTo(CommandLine root) {
    BY_COMMAND.forEach((names, lines) -> {
      CommandLine command = find(root, names);
      if (command != null) {
        UsageMessageSpec help = command.getCommandSpec().usageMessage();
        help.footerHeading("%nExamples:%n");
        help.footer(
            lines.stream().map(line -> "  " + line.replace("%", "%%")).toArray(String[]::new));
      }
    });
    return root;
  }

  static @Nullable CommandLine find(CommandLine root, String names) {
    CommandLine command = root;
    for (String name : names.isEmpty() ? new String[0] : names.split(" ")) {
      command = command == null ? null : command.getSubcommands().get(name);
    }
    return command;
  }
}
