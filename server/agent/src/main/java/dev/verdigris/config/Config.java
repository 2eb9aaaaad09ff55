package dev.verdigris.config;

import dev.verdigris.component.config.Section;
import dev.verdigris.http.component.ApiSettings;
import dev.verdigris.logs.LogFilter;
import dev.verdigris.net.tls.TlsFiles;
import dev.verdigris.node.settings.GossipSettings;
import dev.verdigris.node.settings.SchemaSettings;
import dev.verdigris.node.settings.StorageSettings;
import dev.verdigris.schema.Ddl;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The complete configuration of a server. Record components are named after their keys, which
/// `docs/reference/configuration.md` describes. [Section] explains how to add a section.
public final class Config {
  /// The configuration file that is used unless the command line specifies another.
  public static final Path DEFAULT_FILE = DefaultPaths.SYSTEM.config();

  /// The `[db]` section.
  ///
  /// @param schemaStrict whether a rejected schema prevents the node from starting
  /// @param ddl how DDL statements from clients are handled
  /// @param cacheSizeKib the page cache size of all connections together. As in `PRAGMA
  ///     cache_size`, a negative value counts KiB and a positive value counts pages
  /// @param synchronous the durability of a commit, as in `PRAGMA synchronous`
  /// @param subscriptionsPath the directory for live query results; null for a directory next to
  ///     the database
  public record Db(
      Path path,
      List<Path> schemaPaths,
      boolean schemaStrict,
      Ddl ddl,
      long cacheSizeKib,
      Synchronous synchronous,
      @Nullable Path subscriptionsPath) {
    /// The supported values of SQLite's `PRAGMA synchronous`.
    public enum Synchronous {
      NORMAL,
      FULL
    }

    /// The default cache size. The operating system caches the rest of the file, and can reclaim
    /// that memory when another process needs it.
    public static final long CACHE_SIZE_KIB = -StorageSettings.CACHE_KIB_DEFAULT;

    /// Corrosion's default cache size, which configuration files written for Corrosion often
    /// repeat.
    public static final long CACHE_SIZE_KIB_OF_CORROSION = -1_048_576;

    public Db(Path path, List<Path> schemaPaths, boolean schemaStrict, long cacheSizeKib) {
      this(
          path,
          schemaPaths,
          schemaStrict,
          ddlFor(schemaPaths),
          cacheSizeKib,
          Synchronous.NORMAL,
          null);
    }

    /// Returns the default DDL mode: if there are schema files, they define the schema.
    static Ddl ddlFor(List<Path> schemaPaths) {
      return SchemaSettings.defaultDdl(schemaPaths);
    }

    /// Returns the directory for live query results.
    public Path subscriptions() {
      return subscriptionsPath != null
          ? subscriptionsPath
          : StorageSettings.defaultLiveQueryDirectory(path);
    }
  }

  /// The `[api]` section.
  ///
  /// @param bearerToken the token that authenticates requests; null if none is configured
  public record Api(
      List<InetSocketAddress> bindAddrs,
      @Nullable String endpointName,
      @Nullable String bearerToken) {
    /// Omits the token, so that it cannot reach a log.
    @Override
    public String toString() {
      return "Api[bindAddrs="
          + bindAddrs
          + ", endpointName="
          + endpointName
          + ", bearerToken="
          + (bearerToken == null ? "none" : "set")
          + "]";
    }
  }

  /// The `[gossip]` section.
  ///
  /// @param externalAddr the address that is advertised to peers; null for the bound address
  /// @param tls null if and only if `plaintext` is true
  /// @param memberId the subgroup of the cluster that this node belongs to, 0 to 65,535; null for
  ///     none
  public record Gossip(
      InetSocketAddress bindAddr,
      @Nullable InetSocketAddress externalAddr,
      @Nullable InetSocketAddress clientAddr,
      List<String> bootstrap,
      @Nullable TlsFiles tls,
      boolean plaintext,
      @Nullable Integer maxMtu,
      Duration idleTimeout,
      @Nullable Integer memberId,
      Broadcast broadcast,
      boolean compression,
      Duration catchUpTimeout,
      boolean listenTcp) {
    /// Creates a section for a node that also listens on TCP.
    public Gossip(
        InetSocketAddress bindAddr,
        @Nullable InetSocketAddress externalAddr,
        @Nullable InetSocketAddress clientAddr,
        List<String> bootstrap,
        @Nullable TlsFiles tls,
        boolean plaintext,
        @Nullable Integer maxMtu,
        Duration idleTimeout,
        @Nullable Integer memberId,
        Broadcast broadcast,
        boolean compression,
        Duration catchUpTimeout) {
      this(
          bindAddr,
          externalAddr,
          clientAddr,
          bootstrap,
          tls,
          plaintext,
          maxMtu,
          idleTimeout,
          memberId,
          broadcast,
          compression,
          catchUpTimeout,
          true);
    }

    /// Creates a section with the default catch-up timeout.
    public Gossip(
        InetSocketAddress bindAddr,
        @Nullable InetSocketAddress externalAddr,
        @Nullable InetSocketAddress clientAddr,
        List<String> bootstrap,
        @Nullable TlsFiles tls,
        boolean plaintext,
        @Nullable Integer maxMtu,
        Duration idleTimeout,
        @Nullable Integer memberId,
        Broadcast broadcast,
        boolean compression) {
      this(
          bindAddr,
          externalAddr,
          clientAddr,
          bootstrap,
          tls,
          plaintext,
          maxMtu,
          idleTimeout,
          memberId,
          broadcast,
          compression,
          GossipSettings.CATCH_UP_TIMEOUT);
    }

    /// The algorithm that broadcasts local changes.
    public enum Broadcast {
      PLUMTREE,
      GOSSIP
    }

    public static final int MTU_MIN_BYTES = 1_200;
    public static final Duration IDLE_TIMEOUT = GossipSettings.Link.DEFAULT.idleTimeout();
  }

  public record Admin(Path udsPath) {
    public static final Path UDS_PATH = Path.of("/var/run/corrosion/admin.sock");
  }

  /// The `[perf]` section.
  ///
  /// @param walThresholdMib the size of the write-ahead log at which the node forces a checkpoint
  ///     to empty it
  /// @param batchDelay how long a change may wait for others under steady traffic
  public record Perf(long walThresholdMib, Duration batchDelay) {
    public static final long WAL_THRESHOLD_MIB = StorageSettings.WAL_THRESHOLD_MIB_DEFAULT;

    /// Creates the section with the default delay.
    public Perf(long walThresholdMib) {
      this(walThresholdMib, GossipSettings.BATCH_DELAY);
    }
  }

  /// The `[reaper]` section: how long the tombstones of deleted rows are retained.
  ///
  /// @param retention the retention for tables without their own; null to retain tombstones forever
  /// @param tables the tables that have their own retention
  /// @param checkInterval the time between the starts of two scans of all tables
  /// @param rowLimit the maximum number of tombstones that one transaction removes
  public record Reaper(
      @Nullable Duration retention,
      SortedMap<String, Table> tables,
      Duration checkInterval,
      int rowLimit) {
    public static final Duration CHECK_INTERVAL = Duration.ofHours(1);
    public static final long ROW_LIMIT = 500;

    /// The minimum retention of tombstones, which gives every node time to learn of a deletion.
    public static final Duration RETENTION_MIN = Duration.ofDays(1);

    /// @param matchFilter an SQL condition on the primary key columns; null for none
    public record Table(Duration retention, @Nullable String matchFilter) {}

    public Reaper {
      tables = Collections.unmodifiableSortedMap(new TreeMap<>(tables));
    }

    /// Returns the longest configured retention, or empty if tombstones are never
    /// garbage-collected.
    public Optional<Duration> longest() {
      return Stream.concat(
              Stream.ofNullable(retention), tables.values().stream().map(Table::retention))
          .max(Comparator.naturalOrder());
    }
  }

  /// The `[log]` section.
  ///
  /// @param colors null to use colors only on a terminal
  public record Log(boolean json, @Nullable Boolean colors, LogFilter filter) {}

  private final Map<Class<?>, Object> sections = new HashMap<>();
  private final ConfigSchema schema;
  private final List<EffectiveSetting> settings;
  private final List<String> warnings;
  private final ConfigSource source;
  private final List<Path> files;

  /// @param others the files that were read besides the configuration file
  /// @throws ConfigException if `values` has errors
  Config(ConfigSchema schema, ParsedValues values, ConfigSource source, List<Path> others) {
    if (!values.problems().isEmpty()) {
      throw new ConfigException(
          Stream.concat(
                  values.problems().stream(), values.warnings().stream().map("warning: "::concat))
              .collect(Collectors.joining("\n")));
    }
    this.schema = schema;
    for (Section<?> section : schema.sections()) {
      sections.put(section.type(), section.read(values));
    }
    if (sections.get(ApiSettings.class) instanceof ApiSettings api) {
      // The HTTP module cannot refer to the released record, which is nested in this class.
      sections.put(Api.class, new Api(api.bindAddresses(), api.endpointName(), api.bearerToken()));
    }
    settings = EffectiveSetting.of(schema, values);
    warnings = List.copyOf(values.warnings());
    this.source = source;
    files = Stream.concat(Stream.ofNullable(source.file()), others.stream()).toList();
  }

  /// Reads a configuration file and applies the overrides in `environment`.
  ///
  /// @throws ConfigException if the file cannot be read or the configuration is invalid
  public static Config load(Path file, Map<String, String> environment) {
    return new ConfigSource(file, environment, List.of()).read();
  }

  /// Parses a configuration that is not stored in a file.
  ///
  /// @param text the configuration as TOML
  /// @param fileName the name that messages use for it
  public static Config parse(String text, String fileName, Map<String, String> environment) {
    return new ConfigSource(null, text, List.of(), environment, List.of())
        .parse(ConfigSchema.DEFAULT, text, fileName);
  }

  /// Returns the values of one section.
  ///
  /// @param type the record of the section, such as `Config.Perf.class`
  public <T> T get(Class<T> type) {
    return type.cast(Objects.requireNonNull(sections.get(type)));
  }

  public Db db() {
    return get(Db.class);
  }

  public Api api() {
    return get(Api.class);
  }

  public Gossip gossip() {
    return get(Gossip.class);
  }

  public Admin admin() {
    return get(Admin.class);
  }

  public Log log() {
    return get(Log.class);
  }

  public Perf perf() {
    return get(Perf.class);
  }

  public Reaper reaper() {
    return get(Reaper.class);
  }

  /// Returns the problems that do not prevent startup, such as ignored keys and deprecated names.
  public List<String> warnings() {
    return warnings;
  }

  /// Returns every key with its effective value and the origin of that value.
  public List<EffectiveSetting> settings() {
    return settings;
  }

  /// Returns the same information as [#settings].
  ///
  /// @deprecated use [#settings]
  @Deprecated
  public List<Effective> keys() {
    return settings.stream()
        .map(each ->
            new Effective(
                each.key(), each.value(), each.origin(), each.isSecret(), each.isReloadable()))
        .toList();
  }

  /// Returns the sections and components that this configuration was read for.
  public ConfigSchema schema() {
    return schema;
  }

  /// Returns the source from which the configuration can be read again.
  public ConfigSource source() {
    return source;
  }

  /// Returns the files that were read: the configuration file, if there is one, the files in its
  /// directory, and the secret files.
  public List<Path> files() {
    return files;
  }
}
