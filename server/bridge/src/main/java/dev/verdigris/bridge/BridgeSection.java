package dev.verdigris.bridge;

import static dev.verdigris.bridge.BridgeConfig.EXPORT;
import static dev.verdigris.bridge.BridgeConfig.IMPORT;

import dev.verdigris.bridge.BridgeConfig.Api;
import dev.verdigris.bridge.BridgeConfig.Query;
import dev.verdigris.component.Component;
import dev.verdigris.component.ComponentContext;
import dev.verdigris.component.ComponentType;
import dev.verdigris.component.HttpUrls;
import dev.verdigris.component.RegionTables;
import dev.verdigris.component.config.InvalidValueException;
import dev.verdigris.component.config.Key;
import dev.verdigris.component.config.Setting;
import dev.verdigris.component.config.Type;
import dev.verdigris.component.config.Types;
import dev.verdigris.component.config.Values;
import dev.verdigris.discovery.bridge.BridgeLimits;
import dev.verdigris.schema.SchemaText;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.MalformedSqlException;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.Select;
import dev.verdigris.sql.parser.Sql;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The `[bridge]` configuration section, which makes a node of the global cluster a gateway.
public final class BridgeSection implements ComponentType<BridgeConfig> {
  private enum Direction {
    UP,
    DOWN
  }

  private static final String QUERIES = "bridge.queries";
  private static final long COUNT_MAX = 10_000_000;
  private static final Key<String> REGION =
      Key.of("bridge.region", BridgeSection::region)
          .describe(
              "The region's name, case-insensitive. A gateway requires this key, `bridge.name`"
                  + " and both URLs.");
  private static final Key<String> NAME =
      Key.of("bridge.name", Types.TEXT)
          .describe("The gateway's name, which should be its node name.");
  private static final Key<Boolean> DISCOVERY =
      Key.of("bridge.discovery", Types.FLAG)
          .orElse(true)
          .reloadable()
          .describe(
              "Run the built-in bridges `discovery-export`, `discovery-import`,"
                  + " `discovery-detail-export` and `discovery-detail-import`. They have no breaker"
                  + " unless you set a percentage.");
  private static final ApiKeys REGIONAL =
      new ApiKeys(
          "bridge.regional.",
          "HTTP API of this host's regional node, with a port.",
          "Token for that API, of a user who may write `bridge_*`, `discovery_*` and the"
              + " bridged tables.");
  private static final ApiKeys GLOBAL =
      new ApiKeys("bridge.global.", "HTTP API of this node.", "Token for that API.");
  private static final Key<Direction> DIRECTION =
      key("direction", Types.choice(Direction.class))
          .describe("`up` from the region to the global cluster, or `down`.");
  private static final Key<String> QUERY =
      key("query", BridgeSection::select)
          .describe("A live query without parameters, on the source cluster.");
  private static final Key<String> TABLE =
      key("table", Types.TEXT)
          .describe(
              "The [target table](regions.md#queries-and-target-tables) in the other cluster.");
  private static final Key<List<String>> HEALTH =
      key("health_columns", Types.listOf(Types.TEXT))
          .orElse(List.of())
          .describe("An update that changes one of these columns is never held back or delayed.");
  private static final Key<Long> DELETES =
      key("max_delete_percent", Types.number(0, 100))
          .describeDefault("25 up, 50 down")
          .describe("Share of the rows that may be deleted within the window.");
  private static final Key<Long> ADDS =
      key("max_add_percent", Types.number(0, COUNT_MAX))
          .describeDefault("100 up, unlimited down")
          .describe("Share of the rows that may be added within the window.");
  private static final Key<Long> MIN_ROWS =
      key("min_change_rows", Types.number(0, COUNT_MAX))
          .orElse(10L)
          .describe("Rows that may be added or deleted within the window, whatever their share.");
  private static final Key<Duration> WINDOW =
      key("window_secs", Types.seconds(1, 86_400))
          .orElse(Duration.ofMinutes(10))
          .describe("Seconds for which the breaker counts a change.");
  private static final Key<Long> ROWS =
      key("max_rows", Types.number(1, COUNT_MAX))
          .describeDefault("10,000 up, 100,000 down and for details")
          .describe("Size of the result.");
  private static final Key<Long> RATE =
      key("max_rows_per_second", Types.number(1, COUNT_MAX))
          .orElse(1_000L)
          .describe("Rows that a gateway writes per second. Further changes wait, and coalesce.");

  private record ApiKeys(Key<URI> url, Key<String> token, Key<Path> caFile) {
    ApiKeys(String prefix, String urlDescription, String tokenDescription) {
      this(
          Key.of(prefix + "url", BridgeSection::url).reloadable().describe(urlDescription),
          Key.of(prefix + "token", Types.TEXT).secret().reloadable().describe(tokenDescription),
          Key.of(prefix + "ca_file", Types.PATH)
              .reloadable()
              .describeDefault("the JVM's trust store")
              .describe("CA of that API's certificate."));
    }

    @Nullable Api read(Values values) {
      String secret = values.find(token).orElse(null);
      Path authority = values.find(caFile).orElse(null);
      return values.find(url).map(each -> new Api(each, secret, authority)).orElse(null);
    }
  }

  private static <T> Key<T> key(String name, Type<T> type) {
    return Key.of(QUERIES + ".*." + name, type).reloadable();
  }

  private static String region(Setting setting) throws InvalidValueException {
    if (!Types.TEXT.read(setting).matches("[\\w-]{1,63}")) {
      throw new InvalidValueException(setting, "a name of up to 63 letters, digits, - and _");
    }
    return Name.folded(Types.TEXT.read(setting)); // DNS names are case-insensitive
  }

  private static URI url(Setting setting) throws InvalidValueException {
    try {
      var url = new URI(Types.TEXT.read(setting));
      if (HttpUrls.isValid(url) && url.getPort() > 0 && url.getPort() <= 0xffff) {
        return url;
      }
    } catch (URISyntaxException _) {
      // Reported below.
    }
    throw new InvalidValueException(setting, "a URL such as \"https://127.0.0.1:8080\"");
  }

  private static String select(Setting setting) throws InvalidValueException {
    try {
      Select select = Sql.parseSelect(Types.TEXT.read(setting));
      if (select.contains(Expression.Parameter.class::isInstance)) {
        throw new InvalidValueException(setting, "a SELECT without parameters");
      }
      return select.sql();
    } catch (MalformedSqlException invalid) {
      throw new InvalidValueException(setting, "one SELECT (" + invalid.getMessage() + ")");
    }
  }

  @Override
  public Class<BridgeConfig> type() {
    return BridgeConfig.class;
  }

  @Override
  public List<Key<?>> keys() {
    var keys = new ArrayList<Key<?>>(List.of(REGION, NAME, DISCOVERY));
    List.of(REGIONAL, GLOBAL).forEach(api -> keys.addAll(List.of(api.url, api.token, api.caFile)));
    keys.addAll(List.of(DIRECTION, QUERY, TABLE, HEALTH, DELETES, ADDS, MIN_ROWS, WINDOW));
    keys.addAll(List.of(ROWS, RATE));
    return keys;
  }

  @Override
  public void check(Values values) {
    if (Stream.of("bridge.regional", "bridge.global", QUERIES).anyMatch(values::has)) {
      List.of(REGION, NAME, REGIONAL.url, GLOBAL.url).forEach(values::require);
    }
    if (values.find(GLOBAL.url).isPresent()
        && values.find(GLOBAL.url).equals(values.find(REGIONAL.url))) {
      values.reject(GLOBAL.url, "", "bridge.global.url must differ from bridge.regional.url");
    }
    for (String name : values.names(QUERIES)) {
      for (Key<?> key : List.of(DIRECTION, QUERY, TABLE)) {
        if (!BridgeConfig.BUILT_IN.contains(name)) {
          values.require(key, name);
        } else if (values.find(key, name).isPresent()) {
          values.reject(
              key, name, "only the limits of the built-in bridge " + name + " can be set");
        }
      }
      if (values.find(TABLE, name).orElse("").matches("(?i)(bridge|discovery)_.*")) {
        values.reject(TABLE, name, "tables named bridge_* and discovery_* are reserved");
      }
    }
    var sources = new HashMap<String, List<String>>();
    var writers = new HashMap<String, String>();
    for (Query query : queries(values)) {
      String bridge = "the bridge " + query.name();
      sources.put(query.writes("region"), query.reads("region"));
      String other = writers.put(query.writes("region"), query.name());
      if (other != null) {
        values.reject(
            bridge + " writes " + query.table() + ", as " + other + " does; use two tables");
      } else if (Cycles.isInCycle(query, "region", sources)) {
        values.reject(bridge + " closes a cycle: the rows of " + query.table() + " return to it");
      }
    }
  }

  @Override
  public BridgeConfig read(Values values) {
    String region = values.find(REGION).orElse("");
    String name = values.find(NAME).orElse("");
    return new BridgeConfig(
        region, name, REGIONAL.read(values), GLOBAL.read(values), queries(values));
  }

  /// Returns the bridges whose definitions are complete.
  private static List<Query> queries(Values values) {
    var queries = new ArrayList<Query>();
    if (values.get(DISCOVERY) && values.isSet(REGIONAL.url)) {
      String table = RegionTables.REMOTE_SERVICES;
      String up = "SELECT service, instances, options FROM discovery_exports";
      up += " WHERE node = ? AND service <> ''";
      String down = "SELECT region, service, instances, options FROM " + table;
      List<String> health = List.of("instances");
      queries.add(new Query(EXPORT, true, up, table, health, limits(values, EXPORT, true)));
      queries.add(new Query(IMPORT, false, down, table, health, limits(values, IMPORT, false)));
      queries.add(details(values, BridgeConfig.DETAIL_EXPORT, true));
      queries.add(details(values, BridgeConfig.DETAIL_IMPORT, false));
    }
    for (String name : values.names(QUERIES)) {
      if (Stream.of(DIRECTION, QUERY, TABLE).allMatch(key -> values.find(key, name).isPresent())) {
        boolean isUp = values.get(DIRECTION, name) == Direction.UP;
        String sql = values.get(QUERY, name);
        String table = values.get(TABLE, name);
        List<String> health = values.get(HEALTH, name);
        queries.add(new Query(name, isUp, sql, table, health, limits(values, name, isUp)));
      }
    }
    return List.copyOf(queries);
  }

  private static Query details(Values values, String name, boolean isUp) {
    // The region's name has only letters, digits, - and _.
    String sql =
        isUp
            ? "SELECT service, item, value, health FROM discovery_detail_exports WHERE node = ?"
            : "SELECT region, service, item, value, health FROM discovery_remote_details"
                + " WHERE region <> '"
                + values.find(REGION).orElse("")
                + "'";
    return new Query(
        name,
        isUp,
        sql,
        RegionTables.REMOTE_DETAILS,
        List.of("health"),
        limits(values, name, isUp));
  }

  /// Downward limits are wider, because the rows have passed a breaker, and regions are added.
  /// Service discovery has no breaker, because deployments change it without a person.
  private static BridgeLimits limits(Values values, String name, boolean isUp) {
    boolean isDiscovery = BridgeConfig.BUILT_IN.contains(name);
    return new BridgeLimits(
        values.find(DELETES, name).orElse(isDiscovery ? 100L : isUp ? 25L : 50L),
        values.find(ADDS, name).orElse(isUp && !isDiscovery ? 100L : BridgeLimits.ANY_ADDITION),
        values.get(MIN_ROWS, name),
        values.get(WINDOW, name),
        values
            .find(ROWS, name)
            .orElse(isUp && !name.equals(BridgeConfig.DETAIL_EXPORT) ? 10_000L : 100_000L),
        values.get(RATE, name));
  }

  @Override
  public List<SchemaText> tables(BridgeConfig config) {
    return config.region().isEmpty() ? List.of() : List.of(RegionTables.SCHEMA, BreakerRow.SCHEMA);
  }

  @Override
  public Component<BridgeConfig> create(ComponentContext context, BridgeConfig config) {
    return new BridgeComponent(context.node(), config);
  }
}
