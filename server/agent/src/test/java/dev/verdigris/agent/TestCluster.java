package dev.verdigris.agent;

import dev.verdigris.config.Config;
import dev.verdigris.io.ReservedPort;
import dev.verdigris.net.tls.CertificateAuthority;
import dev.verdigris.net.tls.CertificateFiles;
import dev.verdigris.net.tls.TlsException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A cluster of agents in this process, with real sockets, mTLS and files. Node i binds to
/// 127.0.0.(i + 2), and its peers reach it through a proxy that can simulate a network partition.
/// Even-numbered nodes compress their messages.
final class TestCluster implements AutoCloseable {

  private final Path directory;
  private final boolean hasSchema;
  private final List<@Nullable Agent> agents = new ArrayList<>();
  private final List<UdpProxy> proxies = new ArrayList<>();
  private final List<InetSocketAddress> gossip = new ArrayList<>();

  /// @param schema the contents of the schema file of every node; if empty, the nodes have no
  ///     schema file
  TestCluster(int nodes, Path directory, String schema)
      throws IOException, TlsException, AgentException, InterruptedException {
    this.directory = directory;
    this.hasSchema = !schema.isEmpty();
    Files.writeString(directory.resolve("schema.sql"), schema);
    createCertificates(nodes);
    for (int i = 0; i < nodes; i++) {
      gossip.add(new InetSocketAddress(host(i), ReservedPort.reserve().number()));
      proxies.add(new UdpProxy(new InetSocketAddress(proxyHost(i), 0), gossip.get(i)));
    }
    agents.addAll(Collections.nCopies(nodes, null));
    for (int i = 0; i < nodes; i++) {
      start(i);
    }
  }

  private void createCertificates(int nodes) throws TlsException {
    CertificateAuthority authority = CertificateAuthority.create(Instant.now());
    authority
        .credentials()
        .save(
            directory.resolve("ca.pem"),
            directory.resolve("ca.key"),
            CertificateFiles.Existing.FAIL);
    List<InetAddress> hosts = IntStream.range(0, nodes).mapToObj(TestCluster::proxyHost).toList();
    authority
        .issueServer(hosts, List.of(), Instant.now())
        .save(
            directory.resolve("server.pem"),
            directory.resolve("server.key"),
            CertificateFiles.Existing.FAIL);
    authority
        .issueClient(Instant.now())
        .save(
            directory.resolve("client.pem"),
            directory.resolve("client.key"),
            CertificateFiles.Existing.FAIL);
  }

  private static InetAddress host(int node) {
    return InetAddress.ofLiteral("127.0.0." + (node + 2));
  }

  private static InetAddress proxyHost(int node) {
    return InetAddress.ofLiteral("127.0.1." + (node + 2));
  }

  private static String text(InetSocketAddress address) {
    return address.getAddress().getHostAddress() + ":" + address.getPort();
  }

  void start(int node) throws AgentException, InterruptedException {
    String peers =
        proxies.stream()
            .filter(proxy -> proxy != proxies.get(node))
            .map(proxy -> '"' + text(proxy.address()) + '"')
            .collect(Collectors.joining(", "));
    String config =
        """
        [db]
        path = "%1$s/%2$d/db.sqlite"
        schema_paths = [%8$s]
        [api]
        bind_addr = "%3$s:0"
        [gossip]
        bind_addr = "%4$s"
        external_addr = "%5$s"
        client_addr = "%3$s:0"
        bootstrap = [%6$s]
        compression = %7$s
        [gossip.tls]
        cert_file = "%1$s/server.pem"
        key_file = "%1$s/server.key"
        ca_file = "%1$s/ca.pem"
        client = { cert_file = "%1$s/client.pem", key_file = "%1$s/client.key" }
        [admin]
        uds_path = "%1$s/%2$d/admin.sock"
        """
            .formatted(
                directory,
                node,
                host(node).getHostAddress(),
                text(gossip.get(node)),
                text(proxies.get(node).address()),
                peers,
                node % 2 == 0,
                hasSchema ? '"' + directory.resolve("schema.sql").toString() + '"' : "");
    agents.set(node, Agent.start(Config.parse(config, "node " + node, Map.of())));
  }

  Agent agent(int node) {
    Agent agent = agents.get(node);
    if (agent == null) {
      throw new IllegalStateException("node " + node + " is stopped");
    }
    return agent;
  }

  void stop(int node) {
    agent(node).close();
    agents.set(node, null);
  }

  /// Drops all traffic between the two groups of nodes.
  void partition(List<Integer> left, List<Integer> right) {
    for (int one : left) {
      for (int other : right) {
        proxies.get(one).block(host(other));
        proxies.get(other).block(host(one));
      }
    }
  }

  void heal() {
    proxies.forEach(UdpProxy::heal);
  }

  @Override
  public void close() throws IOException {
    for (Agent agent : agents) {
      if (agent != null) {
        agent.close();
      }
    }
    for (UdpProxy proxy : proxies) {
      proxy.close();
    }
  }
}
