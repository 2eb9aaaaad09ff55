package dev.verdigris.cli;

import dev.verdigris.admin.BasicCommand;
import dev.verdigris.agent.Agent;
import dev.verdigris.agent.AgentException;
import dev.verdigris.cli.agent.LibraryPreloader;
import dev.verdigris.cli.agent.NodeLauncher;
import dev.verdigris.cli.nodes.Polling;
import dev.verdigris.cli.nodes.Ports;
import dev.verdigris.cli.output.InfoLine;
import dev.verdigris.cli.output.PrettyJson;
import dev.verdigris.cli.service.ServiceManager;
import dev.verdigris.cli.sql.Format;
import dev.verdigris.cli.support.AdminOutput;
import dev.verdigris.cli.support.CliCommand;
import dev.verdigris.cli.support.DevNode;
import dev.verdigris.cli.support.Target;
import dev.verdigris.client.AdminClient;
import dev.verdigris.client.ClientException;
import dev.verdigris.client.Statement;
import dev.verdigris.client.Subscription;
import dev.verdigris.client.VerdigrisClient;
import dev.verdigris.config.Config;
import dev.verdigris.net.tls.TlsException;
import dev.verdigris.net.tls.TlsIdentity;
import dev.verdigris.pki.Applicant;
import dev.verdigris.pki.Endpoint;
import dev.verdigris.pki.Enrollment;
import dev.verdigris.pki.PkiException;
import dev.verdigris.pki.PkiFiles;
import dev.verdigris.pki.TokenLimits;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// The training run that the launcher executes once to record the AOT cache. Classes loaded here
/// load faster in later runs.
///
/// It starts two nodes with the certificates of `init` on free ports in a temporary directory, writes
/// rows to them, changes the status of checks, and runs some commands. Every node maps every class
/// that this loads, so it leaves out what is rarely used. A failure only makes later startups
/// slower. See `docs/design/startup.md`.
@Command(name = "train-start", hidden = true, description = "Record the AOT cache.")
final class AotTrainingCommand extends CliCommand implements Runnable {
  /// How long to wait for the rows to replicate.
  private static final Duration REPLICATION_TIMEOUT = Duration.ofSeconds(10);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  /// The number of writes between queries.
  private static final int WRITES_PER_QUERY = 4;

  /// The most common commands, and one that fails. If a command needs even one class that is not in
  /// the cache, the JVM must open the jar and read its 20,000 entries.
  private static final List<List<String>> COMMANDS =
      List.of(
          List.of("exec", "INSERT INTO t VALUES (-1, 'x')"),
          List.of("query", "SELECT * FROM t WHERE id < 9"),
          List.of("query", "SELECT * FROM absent"),
          List.of("reload"),
          List.of("health"),
          List.of("cluster", "members"));

  @Option(
      names = "--rows",
      paramLabel = "N",
      defaultValue = "20",
      description = "Number of rows to write.")
  private int rows;

  AotTrainingCommand() {}

  @Override
  public void run() {
    var discard = new PrintWriter(Writer.nullWriter());
    spec().root().commandLine().usage(discard);
    spec().root().commandLine().printVersionHelp(discard);
    try {
      runNodes(discard);
    } catch (IOException | AgentException | ClientException | PkiException | TlsException _) {
      // This can happen on a host without a loopback interface. The cache is then less complete.
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void runNodes(PrintWriter out)
      throws IOException, AgentException, PkiException, TlsException, InterruptedException {
    Path directory = Files.createTempDirectory("verdigris-train");
    try {
      prepare(directory);
      List<Ports> ports = Ports.reserve(2);
      var signer = new Endpoint("127.0.0.1", ports.get(0).api());
      Enrollment.init(
          new PkiFiles(directory),
          new Applicant("n1", signer),
          new TokenLimits(Duration.ofMinutes(1), 1));
      String pki =
          "pki = {directory = \"%s\", signer = \"%s\", bind_addr = \"%2$s\"}"
              .formatted(directory, signer);
      Config config = config(directory, "1", ports.get(0), pki);
      try (Agent agent = NodeLauncher.start(config, ServiceManager.fromEnvironment(Map.of()));
          Agent second =
              Agent.start(
                  config(
                      directory,
                      "2",
                      ports.get(1),
                      "gossip.bootstrap = [\"127.0.0.1:"
                          + agent.gossipAddress().getPort()
                          + "\"]"))) {
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
          for (List<Ports> pair : List.of(ports, ports.reversed())) {
            var _ =
                threads.submit(() -> {
                  DiscoveryTraining.run(pair.get(0), pair.get(1), rows / 2);
                  return true;
                });
          }
          runWorkload(
              Target.client(agent.apiAddresses().getFirst(), null),
              Target.client(second.apiAddresses().getFirst(), null),
              out);
        }
        try (AdminClient admin = AdminClient.connect(config.admin().udsPath())) {
          InfoLine lines = InfoLine.plain(out);
          admin.ask(
              BasicCommand.STATS.encode(), new AdminOutput(lines, lines, false, PrettyJson::of));
        }
        runCommands(agent, config.admin().udsPath(), out);
      }
    } finally {
      try (Stream<Path> files = Files.walk(directory)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.deleteIfExists(file);
        }
      }
    }
  }

  /// Performs the steps that `agent --dev` takes before it starts its node.
  private static void prepare(Path directory) throws IOException {
    var libraries = LibraryPreloader.start();
    libraries.markLoggingReady();
    libraries.await();
    AgentArguments.parse("agent", "--dev");
    DevNode.config(directory, Map.of(), List.of());
    TlsIdentity.ephemeral();
  }

  private static Config config(Path directory, String name, Ports ports, String more)
      throws IOException {
    Path schema = Files.createDirectories(directory.resolve("schema"));
    Files.writeString(
        schema.resolve("t.sql"), "CREATE TABLE t (id INTEGER NOT NULL PRIMARY KEY, x TEXT);");
    Path service =
        Files.writeString(
            directory.resolve(name + ".json"),
            """
            {"service": {"name": "api", "port": %1$d, "check":
              {"http": "http://127.0.0.1:%1$d/v1/status/leader", "interval": "1s"}}}
            """
                .formatted(ports.consulApi()));
    String text =
        """
        db.path = "%1$s/%2$s.db"
        db.schema_paths = ["%3$s"]
        api.bind_addr = "127.0.0.1:0"
        gossip.bind_addr = "127.0.0.1:0"
        gossip.tls.cert_file = "%1$s/node.pem"
        gossip.tls.key_file = "%1$s/node.pem"
        gossip.tls.ca_file = "%1$s/ca.pem"
        gossip.tls.crl_file = "%1$s/revoked.pem"
        gossip.tls.client.cert_file = "%1$s/node.pem"
        gossip.tls.client.key_file = "%1$s/node.pem"
        %4$s
        admin.uds_path = "%1$s/%2$s"
        discovery.node_name = "n%2$s"
        discovery.consul_api_addr = "127.0.0.1:%5$d"
        discovery.dns_addr = "127.0.0.1:%6$d"
        discovery.service_paths = ["%7$s"]
        """
            .formatted(directory, name, schema, more, ports.consulApi(), ports.dns(), service);
    return Config.load(Files.writeString(directory.resolve(name + ".toml"), text), Map.of());
  }

  private void runWorkload(VerdigrisClient first, VerdigrisClient second, PrintWriter out)
      throws InterruptedException {
    Statement smallQuery = Statement.of("SELECT x FROM t WHERE id < 9");
    try (Subscription subscription = second.subscribe(smallQuery)) {
      Thread.ofVirtual().start(() -> subscription.forEach(_ -> {}));
      for (int i = 0; i < rows; i++) {
        VerdigrisClient client = i % 2 == 0 ? first : second;
        client.transact(List.of(Statement.of("INSERT INTO t VALUES (?, ?)", i, "x")), null);
        if (i % WRITES_PER_QUERY == 0) {
          client.query(
              Statement.of("SELECT * FROM t WHERE id = ?", i),
              null,
              Format.LIST.printer(out, false));
        }
      }
      Polling.until(
          () -> count(first) == rows && count(second) == rows, POLL_INTERVAL, REPLICATION_TIMEOUT);
    }
  }

  private static void runCommands(Agent agent, Path socket, PrintWriter out) {
    String api = "127.0.0.1:" + agent.apiAddresses().getFirst().getPort();
    for (List<String> arguments : COMMANDS) {
      String[] line =
          Stream.concat(
                  arguments.stream(),
                  Stream.of("--api-addr", api, "--admin-path", socket.toString()))
              .toArray(String[]::new);
      Main.commandLine(line).setOut(out).setErr(out).execute(line);
    }
  }

  private static long count(VerdigrisClient client) {
    var count = new long[1];
    client.query(
        Statement.of("SELECT count(*) FROM t"),
        null,
        values -> {
          count[0] = values.getFirst() instanceof Long rows ? rows : 0;
        });
    return count[0];
  }
}
