package dev.verdigris.migration;

import static dev.verdigris.admin.JsonFields.number;

import dev.verdigris.config.ConsulConfig;
import dev.verdigris.config.TomlText;
import dev.verdigris.consul.component.ConsulSetup;
import dev.verdigris.discovery.definition.Names;
import dev.verdigris.net.tls.KeyFiles;
import dev.verdigris.net.tls.TlsException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The settings with which a node runs beside its host's Consul agent.
public final class BesideConsul {
  /// Sorts first, so that the operator's own files override it.
  static final String FILE = "00-consul.toml";

  static final int API_PORT = 18_500;
  private static final int DNS_PORT = 18_600;

  private final ConsulConfig client;
  private final ConsulAgent agent;
  private final String defaultToken;
  private final CarriedSettings carried;

  private BesideConsul(
      ConsulConfig client, ConsulAgent agent, String defaultToken, CarriedSettings carried) {
    this.client = client;
    this.agent = agent;
    this.defaultToken = defaultToken;
    this.carried = carried;
  }

  /// Returns whether a node has these settings already.
  public static boolean isSetUp(Path config) {
    return Files.exists(ConfigFragment.of(config, FILE).file());
  }

  /// Reads the settings of the running agent.
  public static BesideConsul read(Map<String, String> environment)
      throws IOException, TlsException {
    ConsulConfig client = ConsulEnvironment.read(environment, null);
    ConsulAgent agent = ConsulAgent.read(ConsulSetup.client(client));
    if (!Names.isNodeName(agent.name())) {
      throw new MigrationException(
          "the Consul agent's name "
              + agent.name()
              + " is not a host name; rename the agent first");
    }

    // The take-over also reads the agent's files, and corrects these settings.
    AgentDns dns = AgentDns.read(agent, AgentFiles.read(List.of()));
    return new BesideConsul(client, agent, agent.defaultToken(), CarriedSettings.of(agent, dns));
  }

  public String name() {
    return agent.name();
  }

  /// Returns the IP address that the agent advertises.
  public String address() {
    return agent.address();
  }

  public String datacenter() {
    return agent.datacenter();
  }

  /// Writes the settings next to a configuration file, and returns their file.
  ///
  /// @param secrets a directory that only the node's user can read
  public Path write(Path config, Path secrets) throws IOException, TlsException {
    ConfigFragment fragment = ConfigFragment.of(config, FILE);
    var lines = new ArrayList<String>();
    lines.add("# Written by --from-consul, from the settings of this host's Consul agent.");
    addMirror(lines, new CopiedSecrets(secrets));
    addDiscovery(lines, new CopiedSecrets(secrets));
    if (agent.isServer()) {
      lines.addAll(
          List.of(
              "",
              "# Keeps consul.service." + carried.domain() + " in the answers.",
              "[[discovery.services]]",
              "name = " + TomlText.quote(AgentState.SERVERS),
              "port = " + number(agent.settings(), "ServerPort")));
    }
    fragment.write(String.join("\n", lines) + "\n");
    return fragment.file();
  }

  private void addMirror(List<String> lines, CopiedSecrets secrets)
      throws IOException, TlsException {
    lines.add("[consul]");
    lines.add("node = " + TomlText.quote(name()));
    lines.add("migration = " + TomlText.quote(agent.isServer() ? "publish" : "mirror"));
    lines.add("client.address = " + TomlText.quote(client.address()));
    String token = client.token();
    if (token != null) {
      add(lines, "client.token-file", secrets.store(CopiedSecrets.CLIENT + "token", token));
    }
    String basicAuth = client.basicAuth();
    if (basicAuth != null) {
      add(
          lines,
          "client.basic_auth-file",
          secrets.store(CopiedSecrets.CLIENT + "basic-auth", basicAuth));
    }
    add(lines, "client.namespace", client.namespace());
    add(lines, "client.partition", client.partition());
    ConsulConfig.Tls tls = client.tls();
    if (tls == null) {
      return;
    }
    lines.addAll(List.of("", "[consul.client.tls]"));
    add(lines, "server_name", tls.serverName());
    if (tls.isInsecure()) {
      lines.add("insecure = true");
    }
    if (tls.caFile() != null) {
      add(lines, "ca_file", secrets.copyAuthorities(CopiedSecrets.CLIENT, tls.caFile()));
    }
    if (tls.own() != null) {
      KeyFiles copy = secrets.copyKeyPair(CopiedSecrets.CLIENT, tls.own());
      add(lines, "cert_file", copy.certificate());
      add(lines, "key_file", copy.key());
    }
  }

  private void addDiscovery(List<String> lines, CopiedSecrets secrets)
      throws IOException, TlsException {
    lines.addAll(List.of("", "[discovery]"));
    lines.add("datacenter = " + TomlText.quote(datacenter()));
    lines.addAll(carried.lines().values());
    boolean showsAllNames = !agent.hasAcls() && !agent.listeners("DNSAddrs").isEmpty();
    lines.add("dns_addr = " + (showsAllNames ? TomlText.quote(loopback() + ":" + DNS_PORT) : "[]"));
    if (agent.guardsApi()) {
      lines.add("consul_api_addr = []");
    }
    add(
        lines,
        agent.guardsApi() ? "consul_api_admin_addr" : "consul_api_addr",
        loopback() + ":" + API_PORT);
    if (!agent.hasAcls()) {
      lines.add("consul_api_anonymous = \"write\" # Consul has no ACLs.");
    } else if (!defaultToken.isEmpty()) {
      add(
          lines,
          "consul_api_default_token-file",
          secrets.store("consul-default-token", defaultToken));
    }
  }

  /// Returns the agent's loopback address, which differs between agents that share a machine.
  private String loopback() {
    return Stream.concat(
            agent.listeners("HTTPAddrs").stream(), agent.listeners("HTTPSAddrs").stream())
        .filter(each -> each.startsWith("127."))
        .map(each -> each.substring(0, each.indexOf(':')))
        .findFirst()
        .orElse("127.0.0.1");
  }

  private static void add(List<String> lines, String key, @Nullable Object value) {
    if (value != null) {
      lines.add(key + " = " + TomlText.quote(value));
    }
  }
}
