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

/// Everything that can be set, as a node reads it. Fields carry the names of their keys;
/// `docs/configuration.md` says what each one trades. [Section] says how to add a section.
public final class Config {
  /// Where the file is looked for unless the command says otherwise.
  public static final Path DEFAULT_FILE = Path.of("/etc/corrosion/config.toml");

  /// @param schemaStrict whether a schema that is refused keeps the node from starting
  /// @param ddl what clients' statements do that change tables
  /// @param cacheSizeKib as `PRAGMA cache_size` takes it: negative is KiB, positive is pages; of
  ///     all connections together
  /// @param synchronous what a commit waits for
  /// @param subscriptionsPath folder for the results of live queries; null for one beside the
  ///     database
  public record Db(
      Path path,
      List<Path> schemaPaths,
      boolean schemaStrict,
      Ddl ddl,
      long cacheSizeKib,
      Synchronous synchronous,
      @Nullable Path subscriptionsPath) {
    /// As SQLite names them.
    public enum Synchronous {
      NORMAL,
      FULL
    }

    /// The rest of the file is in the system's cache, which gives way to whoever needs memory.
    public static final long CACHE_SIZE_KIB = -StorageSettings.CACHE_KIB_DEFAULT;

    /// What Corrosion has if nothing is said, and so what files for it often say.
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

    /// What holds if nothing is said: whoever has schema files keeps the schema in them.
    static Ddl ddlFor(List<Path> schemaPaths) {
      return SchemaSettings.defaultDdl(schemaPaths);
    }

    /// Where the results of live queries are.
    public Path subscriptions() {
      return subscriptionsPath != null
          ? subscriptionsPath
          : StorageSettings.defaultLiveQueryDirectory(path);
    }
  }

  /// @param bearerToken what every request must carry; null if anyone may ask
  public record Api(
      List<InetSocketAddress> bindAddrs,
      @Nullable String endpointName,
      @Nullable String bearerToken) {
    /// Keeps the token out of logs.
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

  /// @param externalAddr what we tell peers to dial; null for the bound address
  /// @param tls null exactly if `plaintext`
  /// @param memberId which part of the cluster we belong to, 0 to 65,535; null for none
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
      boolean compression) {
    /// How changes of ours are pushed.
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

  /// @param walThresholdMib size of the write-ahead log at which all is done to empty it
  public record Perf(long walThresholdMib) {
    public static final long WAL_THRESHOLD_MIB = StorageSettings.WAL_THRESHOLD_MIB_DEFAULT;
  }

  /// For how long deleted rows are remembered.
  ///
  /// @param retention of the tables that have none of their own; null for ever
  /// @param tables those that have
  /// @param checkInterval between the beginnings of two looks at all tables
  /// @param rowLimit rows that are forgotten in one transaction at most
  public record Reaper(
      @Nullable Duration retention,
      SortedMap<String, Table> tables,
      Duration checkInterval,
      int rowLimit) {
    public static final Duration CHECK_INTERVAL = Duration.ofHours(1);
    public static final long ROW_LIMIT = 500;

    /// Deletions are remembered for as long at least, so that all can hear of them.
    public static final Duration RETENTION_MIN = Duration.ofDays(1);

    /// @param matchFilter a condition in SQL on the key's columns; null for none
    public record Table(Duration retention, @Nullable String matchFilter) {}

    public Reaper {
      tables = Collections.unmodifiableSortedMap(new TreeMap<>(tables));
    }

    /// The longest retention there is; empty if nothing is ever forgotten.
    public Optional<Duration> longest() {
      return Stream.concat(
              Stream.ofNullable(retention), tables.values().stream().map(Table::retention))
          .max(Comparator.naturalOrder());
    }
  }

  /// @param colors null for those of a terminal
  public record Log(boolean json, @Nullable Boolean colors, LogFilter filter) {}

  private final Map<Class<?>, Object> sections = new HashMap<>();
  private final ConfigSchema schema;
  private final List<EffectiveSetting> settings;
  private final List<String> warnings;
  private final ConfigSource source;
  private final List<Path> files;

  /// @param secrets files that hold secrets
  /// @throws ConfigException if `values` do not make a configuration
  Config(ConfigSchema schema, ParsedValues values, ConfigSource source, List<Path> secrets) {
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
    files = Stream.concat(Stream.ofNullable(source.file()), secrets.stream()).toList();
  }

  /// @throws ConfigException if the file cannot be read or does not make a configuration
  public static Config load(Path file, Map<String, String> environment) {
    return new ConfigSource(file, environment, List.of()).read();
  }

  /// @param text that is in no file
  /// @param fileName for messages
  public static Config parse(String text, String fileName, Map<String, String> environment) {
    return new ConfigSource(null, text, List.of(), environment, List.of())
        .parse(ConfigSchema.DEFAULT, text, fileName);
  }

  /// The values of one section.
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

  /// What is odd, though the node starts: keys without effect, old names.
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
        .map(
            each ->
                new Effective(
                    each.key(), each.value(), each.origin(), each.isSecret(), each.isReloadable()))
        .toList();
  }

  /// Returns the sections and components that this configuration was read for.
  public ConfigSchema schema() {
    return schema;
  }

  /// Where it can be read again.
  public ConfigSource source() {
    return source;
  }

  /// What it was read from: the file, if there is one, and those with secrets.
  public List<Path> files() {
    return files;
  }
}
