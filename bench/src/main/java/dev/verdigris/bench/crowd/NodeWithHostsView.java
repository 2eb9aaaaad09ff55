package dev.verdigris.bench.crowd;

import dev.verdigris.bench.harness.Agent;
import dev.verdigris.bench.harness.ProductSandbox;
import dev.verdigris.bench.routing.Fleet;
import dev.verdigris.bench.routing.ProxyNode;
import dev.verdigris.client.ClientException;
import dev.verdigris.client.Statement;
import dev.verdigris.model.ActorId;
import dev.verdigris.model.DbVersion;
import java.io.IOException;
import java.net.BindException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The agent of a crowd, which routes by the view `verdigris_hosts`. The members are the fleet's hosts.
public final class NodeWithHostsView implements ProxyNode {
  private final Installation installation;
  private final CrowdTestbed testbed;
  private final Fleet fleet;
  private final String token;
  private final LookupTimer lookups;
  private final List<SilentPort> silentPorts = new ArrayList<>();

  private NodeWithHostsView(ProductSandbox sandbox, Installation installation, Fleet fleet)
      throws IOException {
    this.installation = installation;
    this.fleet = fleet;
    testbed = new CrowdTestbed(sandbox, installation, fleet.hosts());
    token = installation.token();
    lookups = new LookupTimer(installation.agent, "/v1/health/node/member0?token=" + token);
  }

  /// See [ProxyNode.Factory#start].
  public static ProxyNode start(ProductSandbox sandbox, List<String> program, Fleet fleet)
      throws IOException, InterruptedException {
    var installation = new Installation(sandbox, program, 0);
    installation.disableApiTls();
    Files.writeString(sandbox.directory().resolve("schema/fleet.sql"), Fleet.SCHEMA);
    var node = new NodeWithHostsView(sandbox, installation, fleet);
    try {
      node.load();
      node.testbed.meet();
      node.takeVerdicts(); // Those on the starting node do not count.
      node.lookups.start();
      return node;
    } catch (IOException | InterruptedException | RuntimeException failure) {
      node.close();
      throw failure;
    }
  }

  /// Loads the rows before the crowd starts, whose members then count as having them.
  private void load() throws IOException, InterruptedException {
    agent().process().start();
    agent().await("list itself as a host", this::listsItself);
    fleet.load(client());
    testbed.crowd.store.addAgentVersions(
        ActorId.parse(valueOf("SELECT actor_id FROM verdigris_hosts")),
        new DbVersion(Long.parseLong(valueOf("SELECT crsql_db_version()"))));
    agent().process().stop();
  }

  private boolean listsItself() {
    try {
      return valueOf("SELECT count(*) FROM verdigris_hosts").equals("1");
    } catch (ClientException _) {
      return false;
    }
  }

  private String valueOf(String query) {
    var value = new StringBuilder();
    client().query(Statement.of(query), null, row -> value.append(row.get(0)));
    return value.toString();
  }

  @Override
  public Agent agent() {
    return installation.agent;
  }

  @Override
  public String token() {
    return token;
  }

  @Override
  public String routes() {
    return "SELECT m.id, m.app, m.ip, p.port, h.address FROM machines m"
        + " JOIN ports p ON p.machine = m.id JOIN verdigris_hosts h ON h.name = m.host"
        + " WHERE m.state = 'started' AND h.routable";
  }

  /// A host whose kernel still responds at the gossip port would stay routable.
  @Override
  public void failHosts() throws IOException {
    var failing = new ArrayList<Integer>();
    for (int member = 0; failing.size() < fleet.failingHosts(); member++) {
      try {
        silentPorts.add(new SilentPort(testbed.crowd.portOf(member)));
        failing.add(member);
      } catch (BindException _) {
        // A TCP connection has that number, so the next member fails instead.
      }
    }
    testbed.crowd.freeze(failing);
  }

  @Override
  public void restoreHosts() throws IOException {
    closePorts();
    testbed.crowd.thawAll();
  }

  private void closePorts() throws IOException {
    for (SilentPort port : silentPorts) {
      port.close();
    }
    silentPorts.clear();
  }

  @Override
  public Map<String, Double> sideEffects() throws IOException {
    var figures = new LinkedHashMap<String, Double>();
    figures.put("slowest lookup, ms", lookups.longestMillis());
    figures.put("suspicions of the node", (double) takeVerdicts().suspected());
    return figures;
  }

  private Verdicts takeVerdicts() {
    return testbed.crowd.loop.call(testbed.crowd.verdicts::take);
  }

  @Override
  public void close() throws IOException {
    lookups.close();
    testbed.close();
    closePorts();
  }
}
