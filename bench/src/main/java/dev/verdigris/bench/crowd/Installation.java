package dev.verdigris.bench.crowd;

import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toSet;

import dev.verdigris.bench.harness.Agent;
import dev.verdigris.bench.harness.ProductSandbox;
import dev.verdigris.client.VerdigrisClient;
import dev.verdigris.model.NodeAddress;
import dev.verdigris.net.tls.CertificateAuthority;
import dev.verdigris.net.tls.TlsException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/// The files that `init` creates for the real agent, and the queries that need its credentials.
final class Installation {
  private static final String LOG = "agent.log";
  private static final Pattern MEMBER = Pattern.compile("\"Node\": ?\"(member\\d+)\"");

  final Agent agent;
  final AgentLog log;

  private final ProductSandbox sandbox;
  private final List<String> program;
  private final Path config;
  private final Path pki;

  /// Writes the agent's files without starting it.
  ///
  /// @param program the command line that runs `verdigris`
  /// @param memoryLimitMib 0 for the memory of the host
  Installation(ProductSandbox sandbox, List<String> program, int memoryLimitMib)
      throws IOException, InterruptedException {
    this.sandbox = sandbox;
    this.program = program;
    config = sandbox.directory().resolve("config.toml");
    pki = sandbox.directory().resolve("data/pki");
    // bench/run sets this variable for the members.
    var command = new ArrayList<>(List.of("env", "-u", "SSL_CERT_FILE"));
    if (memoryLimitMib > 0) {
      command.add("VERDIGRIS_MEMORY_LIMIT_MIB=" + memoryLimitMib);
    }
    command.addAll(command("agent"));
    agent = Agent.withReservedPorts(sandbox.server(LOG, "TERM", command));
    log = new AgentLog(logFile());

    run(
        "init",
        "--no-start",
        "--name=agent",
        "--advertise=" + Crowd.HOST + ":" + agent.gossip(),
        "--api-addr=" + Crowd.HOST + ":" + agent.own());
    configure(
        "[discovery]\n",
        "[discovery]\ndns_addr = \"%1$s:%2$d\"\nconsul_api_addr = \"%1$s:%3$d\"\n"
            .formatted(Crowd.HOST, agent.dns(), agent.http()));
    Files.writeString(sandbox.directory().resolve("schema/writes.sql"), Rows.SCHEMA);
  }

  Path logFile() {
    return sandbox.directory().resolve(LOG);
  }

  InetSocketAddress gossipAddress() {
    return new InetSocketAddress(Crowd.LOOPBACK, agent.gossip());
  }

  CertificateAuthority authority() throws IOException {
    try {
      return CertificateAuthority.load(pki.resolve("ca.pem"), pki.resolve("ca.key"));
    } catch (TlsException failure) {
      throw new IOException("cannot load the CA that `verdigris init` created", failure);
    }
  }

  void setBootstrap(List<NodeAddress> peers) throws IOException {
    configure(
        "bootstrap = []",
        peers.stream()
            .map(peer -> "\"" + peer + "\"")
            .collect(joining(", ", "bootstrap = [", "]")));
  }

  /// Makes the API plaintext, so that its cost compares with that of products without TLS.
  void disableApiTls() throws IOException {
    Files.writeString(config, Files.readString(config).replaceFirst("\\[api\\.tls][^\\[]*", ""));
  }

  private void configure(String text, String replacement) throws IOException {
    String before = Files.readString(config);
    if (!before.contains(text)) {
      throw new IOException("the configuration from `verdigris init` lacks " + text);
    }
    Files.writeString(config, before.replace(text, replacement));
  }

  /// Returns the number of members' instances that the catalog returns as passing, or 0 if it does not
  /// serve yet.
  int passingInstances() {
    try {
      return membersIn("/v1/health/service/" + Rows.SERVICE + "?passing&").size();
    } catch (IOException _) {
      return 0;
    }
  }

  /// Returns the names of the members that have a critical check in the catalog.
  Set<String> failingMembers() throws IOException {
    return membersIn("/v1/health/state/critical?");
  }

  VerdigrisClient client() throws IOException {
    return new VerdigrisClient(URI.create("https://" + Crowd.HOST + ":" + agent.own()), token())
        .trusting(pki.resolve("ca.pem"));
  }

  String token() throws IOException {
    return Files.readString(pki.resolve("admin-token")).strip();
  }

  private Set<String> membersIn(String path) throws IOException {

    String body = agent.get(path + "token=" + token());
    return MEMBER.matcher(body).results().map(match -> match.group(1)).collect(toSet());
  }

  /// Returns the number of the members' writes and later registrations in the database.
  int storedWrites() throws IOException, InterruptedException {
    String output =
        run(
            "query",
            "SELECT count(*) + (SELECT count(*) FROM discovery_services WHERE name GLOB '"
                + Rows.ADDED_SERVICE
                + "*') FROM "
                + Rows.TABLE);
    return Integer.parseInt(output.lines().toList().getLast());
  }

  private String run(String... arguments) throws IOException, InterruptedException {
    return sandbox.run(new ProcessBuilder(command(arguments)));
  }

  private List<String> command(String... arguments) {
    var command = new ArrayList<>(program);
    command.addAll(List.of(arguments));
    command.add("--config=" + config);
    return command;
  }
}
