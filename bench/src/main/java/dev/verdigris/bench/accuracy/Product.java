package dev.verdigris.bench.accuracy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// A product under test, and how its cluster is set up.
public enum Product {
  VERDIGRIS("Verdigris", 8787),
  /// The same build, whose instances are the rows of a table. A [Worker] on each host writes them.
  TABLE("Table", 8787),
  /// Another build of Verdigris, such as the previous release.
  BASELINE("Baseline", 8787),
  CONSUL("Consul", 8301);

  private static final int CONSUL_SERVERS = 3;
  private static final Pattern JOIN_TOKEN = Pattern.compile("verdigris_join_\\S+");

  final String title;
  final int gossipPort;

  Product(String title, int gossipPort) {
    this.title = title;
    this.gossipPort = gossipPort;
  }

  boolean isVerdigris() {
    return this != CONSUL;
  }

  /// Starts an agent on each host, at most two at a time.
  void start(String program, List<Host> hosts) throws IOException, InterruptedException {
    switch (this) {
      case VERDIGRIS, TABLE, BASELINE -> startVerdigris(program, hosts);
      case CONSUL -> startConsul(program, hosts);
    }
  }

  /// Returns the program's version. The launcher also records its AOT cache if there is none.
  String version(String program) throws IOException, InterruptedException {
    return Isolation.execute(program, "--version").lines().findFirst().orElse(title);
  }

  /// Returns the name for a report, with Consul's version and the year of its default release.
  ///
  /// @param version the result of [#version]
  String label(String version) {
    if (this == VERDIGRIS) {
      return title; // a build between two releases prints the number of the earlier one
    }
    if (this == TABLE) {
      return title + " (Verdigris)";
    }
    if (this == BASELINE) {
      return title + " (" + version + ")";
    }
    String label = version.replaceFirst("(?i)^" + title + " v?", title + " ");
    return label.equals("Consul 1.7.3") ? label + " (2020)" : label;
  }

  static String config(Host host) {
    return host.home.resolve("config.toml").toString();
  }

  static Path dataDirectory(Host host) {
    return host.disk().resolve("data");
  }

  /// Runs `init` on the first host and `join` on the others, as the manual does.
  private void startVerdigris(String launcher, List<Host> hosts)
      throws IOException, InterruptedException {
    Host first = hosts.getFirst();
    Matcher token = JOIN_TOKEN.matcher(setUp(launcher, first, "init", "--uses=" + hosts.size()));
    if (!token.find()) {
      throw new IOException("verdigris init printed no join token");
    }
    first.awaitAgent();
    for (Host host : hosts.subList(1, hosts.size())) {
      awaitTurn(host, hosts);
      setUp(launcher, host, "join", token.group());
    }
  }

  /// The agents of a large cluster start one by one. Otherwise the last ones get so little CPU time that
  /// their peers suspect them repeatedly, and therefore detect their crash later.
  private static void awaitTurn(Host host, List<Host> hosts)
      throws IOException, InterruptedException {
    if (hosts.size() > Testbed.HOSTS && host.number > 1) {
      hosts.get(host.number - 2).awaitIdleAgent();
    } else if (host.number > 2) {
      hosts.get(host.number - 3).awaitAgent();
    }
  }

  private String setUp(String launcher, Host host, String subcommand, String argument)
      throws IOException, InterruptedException {
    String output =
        host.namespace.execute(
            launcher,
            subcommand,
            argument,
            "--no-start",
            "--config=" + config(host),
            "--data-dir=" + dataDirectory(host),
            "--name=" + host.name(),
            "--advertise=" + host.address);
    Path config = Path.of(config(host));
    if (this == TABLE) {
      Files.writeString(config, Worker.CONFIG, StandardOpenOption.APPEND);
      Files.writeString(host.home.resolve("schema/machines.sql"), Worker.SCHEMA);
      Worker.start(host);
    } else {
      String section = "[discovery]\n";
      String paths = "service_paths = [\"" + host.definition() + "\"]\n";
      Files.writeString(config, Files.readString(config).replace(section, section + paths));
    }
    Files.writeString(
        host.home.resolve("schema/numbers.sql"),
        "CREATE TABLE numbers (n INTEGER NOT NULL PRIMARY KEY);");
    host.install(launcher, "agent", "--config", config(host));
    return output;
  }

  /// Starts servers on the first three hosts, and clients on the others. `udp_answer_limit` would
  /// otherwise cut each response to three records.
  private static void startConsul(String program, List<Host> hosts)
      throws IOException, InterruptedException {
    String servers =
        hosts.stream()
            .limit(CONSUL_SERVERS)
            .map(host -> '"' + host.address + '"')
            .collect(Collectors.joining(", "));
    for (Host host : hosts) {
      awaitTurn(host, hosts);
      boolean isServer = host.number <= CONSUL_SERVERS;
      Path config = host.home.resolve("consul.json");
      Files.writeString(
          config,
          """
          {
            "node_name": "host%d", "data_dir": "%s", "bind_addr": "%s",
            "server": %b, "bootstrap_expect": %d, "performance": {"raft_multiplier": 1},
            "retry_join": [%s], "retry_interval": "1s", "leave_on_terminate": false,
            "disable_update_check": true, "dns_config": {"udp_answer_limit": %d}
          }
          """
              .formatted(
                  host.number,
                  dataDirectory(host),
                  host.address,
                  isServer,
                  isServer ? CONSUL_SERVERS : 0,
                  servers,
                  hosts.size()));
      host.install(program, "agent", "-config-file=" + config, "-config-file=" + host.definition());
    }
  }
}
