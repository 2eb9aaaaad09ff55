package dev.verdigris.discovery;

import dev.verdigris.component.Component;
import dev.verdigris.component.ComponentContext;
import dev.verdigris.component.ComponentType;
import dev.verdigris.component.RegionTables;
import dev.verdigris.component.config.InvalidValueException;
import dev.verdigris.component.config.Key;
import dev.verdigris.component.config.Setting;
import dev.verdigris.component.config.Types;
import dev.verdigris.component.config.Values;
import dev.verdigris.discovery.definition.Names;
import dev.verdigris.discovery.frontend.DiscoveryConfig;
import dev.verdigris.discovery.model.Node;
import dev.verdigris.discovery.queries.QueryStore;
import dev.verdigris.discovery.tables.CatalogTables;
import dev.verdigris.schema.SchemaText;
import dev.verdigris.store.database.DeletedKeys;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// The `[discovery]` configuration section, which enables service discovery. It includes the keys of
/// the front ends.
public final class DiscoverySection implements ComponentType<DiscoveryConfig> {
  private static final long REGISTRATIONS_MAX = 1_000_000;
  private static final long REGISTRATIONS_DEFAULT = 10_000;

  /// As in Consul, so that a definition written for it does not remove a slow starter sooner.
  private static final Duration DEREGISTER_AFTER_MIN = Duration.ofMinutes(1);

  private static final Key<String> NODE_NAME =
      Key.of("discovery.node_name", DiscoverySection::name)
          .describeDefault("the host name")
          .describe("This node's name in the catalog. Each node needs its own.");
  private static final Key<String> DATACENTER =
      Key.of("discovery.datacenter", DiscoverySection::datacenter)
          .orElse(Node.DEFAULT_DATACENTER)
          .describe("The datacenter of this node. Lookups that specify none stay in it.");
  private static final Key<String> ADVERTISE_ADDR =
      Key.of("discovery.advertise_addr", DiscoverySection::host)
          .reloadable()
          .describeDefault("the gossip address")
          .describe(
              "IP address or host name of this node, for instances without their own address.");
  private static final Key<List<String>> NODE_META =
      Key.of("discovery.node_meta", ServicesSection.PAIRS)
          .orElse(List.of())
          .reloadable()
          .describe("Metadata of this node, such as `{ rack = \"r12\" }` or `[\"rack=r12\"]`.");
  private static final Key<List<Path>> SERVICE_PATHS =
      Key.of("discovery.service_paths", Types.listOf(Types.PATH))
          .orElse(List.of())
          .reloadable()
          .describe(
              "[Definition files](discovery.md#service-definitions), or directories of `*.json`"
                  + " and `*.hcl` files. Changes apply within 2 seconds.");
  private static final Key<Path> CHECK_CA_FILE =
      Key.of("discovery.check_ca_file", Types.PATH)
          .describeDefault("[the host's CAs](discovery.md#names-and-certificates-of-checks)")
          .describe("The only CAs that HTTPS and TLS checks trust.");
  private static final Key<Duration> REMOVE_AFTER =
      Key.of(
              "discovery.remove_failed_nodes_after",
              Types.seconds(1, Duration.ofDays(3650).toSeconds()))
          .orElse(Duration.ofDays(3))
          .reloadable()
          .describe(
              "Seconds for which a node must be down before its rows are deleted from the"
                  + " catalog. The default is 72 hours.");
  private static final Key<Duration> KEEP_UNSUPERVISED =
      Key.of("discovery.keep_unsupervised_for", Types.seconds(0, Duration.ofDays(365).toSeconds()))
          .orElse(DiscoveryConfig.Limits.UNSUPERVISED_DEFAULT)
          .reloadable()
          .describe(
              "Seconds that this node keeps returning the [instances of a node that is"
                  + " down](discovery.md#unsupervised-instances), while peers confirm them. With 0,"
                  + " it drops them with their node. Use the same value on all nodes.");
  private static final Key<Duration> KEEP_RESTARTING =
      Key.of("discovery.keep_restarting_for", Types.seconds(0, Duration.ofDays(365).toSeconds()))
          .orElse(DiscoveryConfig.Limits.RESTART_DEFAULT)
          .reloadable()
          .describe(
              "Grace period in seconds after this node stops gracefully. During it, an instance"
                  + " whose checks [peers cannot run](discovery.md#unsupervised-instances) stays in"
                  + " the answers if its port is open.");
  private static final Key<Duration> KEEP_DELETED_KEYS =
      Key.of(
              "discovery.keep_deleted_keys_for",
              Types.seconds(0, DeletedKeys.RETENTION_MAX.toSeconds()))
          .orElse(DeletedKeys.RETENTION_DEFAULT)
          .reloadable()
          .describe(
              "Seconds for which this node keeps the [values of deleted KV"
                  + " keys](../guides/kv.md#recover-deleted-keys), up to 30 days. It checks for"
                  + " older ones every 5 minutes. With 0, it keeps none. A lower value also removes"
                  + " those that it already has.");
  private static final Key<Long> MAX_SERVICES =
      limit("discovery.max_services")
          .describe("The most instances that this node registers, up to 1,000,000.");
  private static final Key<Long> MAX_CHECKS =
      limit("discovery.max_checks")
          .describe("The most checks that this node registers, up to 1,000,000.");

  private static Key<Long> limit(String path) {
    return Key.of(path, Types.number(1, REGISTRATIONS_MAX))
        .orElse(REGISTRATIONS_DEFAULT)
        .reloadable();
  }

  private static String name(Setting setting) throws InvalidValueException {
    String text = Types.TEXT.read(setting);
    if (!Names.isNodeName(text)) {
      throw new InvalidValueException(
          setting, "a host name: letters, digits, - and _, and dots between them");
    }
    return text;
  }

  private static String datacenter(Setting setting) throws InvalidValueException {
    String text = Types.TEXT.read(setting);
    if (!Names.isNodeName(text) || text.contains(".")) {
      throw new InvalidValueException(setting, "at most 63 letters, digits, - and _");
    }
    return text.toLowerCase(Locale.ROOT);
  }

  private static String host(Setting setting) throws InvalidValueException {
    String text = Types.TEXT.read(setting);
    if (!Names.isHost(text)) {
      throw new InvalidValueException(
          setting, "an IP address or host name that clients can connect to, without a port");
    }
    return text;
  }

  @Override
  public Class<DiscoveryConfig> type() {
    return DiscoveryConfig.class;
  }

  @Override
  public List<Key<?>> keys() {
    var keys =
        new ArrayList<Key<?>>(
            List.of(
                NODE_NAME,
                DATACENTER,
                ADVERTISE_ADDR,
                NODE_META,
                SERVICE_PATHS,
                CHECK_CA_FILE,
                REMOVE_AFTER,
                KEEP_UNSUPERVISED,
                KEEP_RESTARTING,
                KEEP_DELETED_KEYS,
                MAX_SERVICES,
                MAX_CHECKS));
    keys.addAll(ServicesSection.keys());
    keys.addAll(SqlServicesSection.keys());
    FrontEnds.ALL.forEach(frontEnd -> keys.addAll(frontEnd.keys()));
    return keys;
  }

  @Override
  public void check(Values values) {
    ServicesSection.read(values);
    SqlServicesSection.check(values);
    FrontEnds.ALL.forEach(frontEnd -> frontEnd.check(values));
  }

  @Override
  public DiscoveryConfig read(Values values) {
    var frontEnds = new HashMap<Class<?>, Object>();
    FrontEnds.ALL.forEach(frontEnd -> frontEnds.put(frontEnd.type(), frontEnd.read(values)));
    return new DiscoveryConfig(
        values.has("discovery"),
        new DiscoveryConfig.Host(
            values.find(NODE_NAME).orElse(null),
            values.find(ADVERTISE_ADDR).orElse(null),
            values.get(DATACENTER),
            ServicesSection.toMap(values.get(NODE_META))),
        ServicesSection.read(values),
        values.get(SERVICE_PATHS),
        SqlServicesSection.read(values),
        values.find(CHECK_CA_FILE).orElse(null),
        new DiscoveryConfig.Limits(
            values.get(MAX_SERVICES).intValue(),
            values.get(MAX_CHECKS).intValue(),
            values.get(REMOVE_AFTER),
            DEREGISTER_AFTER_MIN,
            values.get(KEEP_UNSUPERVISED),
            values.get(KEEP_RESTARTING),
            values.get(KEEP_DELETED_KEYS)),
        Map.copyOf(frontEnds));
  }

  @Override
  public List<SchemaText> tables(DiscoveryConfig config) {
    return config.isEnabled()
        ? List.of(
            new SchemaText("[discovery]", CatalogTables.SCHEMA),
            RegionTables.SCHEMA,
            QueryStore.SCHEMA)
        : List.of();
  }

  @Override
  public Component<DiscoveryConfig> create(ComponentContext context, DiscoveryConfig config) {
    return config.isEnabled()
        ? new DiscoveryComponent(context, config)
        : new DisabledDiscovery(context.node(), config);
  }
}
