package dev.verdigris.discovery;

import dev.verdigris.discovery.dns.DnsConfig;
import dev.verdigris.discovery.frontend.DiscoveryConfig;
import dev.verdigris.sql.MalformedSqlException;
import dev.verdigris.sql.parser.Sql;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.sqlite.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The query of a SQL service or a SQL zone, as the configuration defines it.
public record ConfiguredQuery(Kind kind, String name, String sql) {
  public enum Kind {
    SERVICES,
    ZONE
  }

  /// Returns the queries of a configuration.
  public static List<ConfiguredQuery> of(DiscoveryConfig config) {
    var queries = new ArrayList<ConfiguredQuery>();
    new TreeMap<>(config.sqlServices())
        .forEach((name, sql) -> queries.add(new ConfiguredQuery(Kind.SERVICES, name, sql)));
    if (config.frontEnds().get(DnsConfig.class) instanceof DnsConfig dns) {
      dns.zones()
          .forEach(zone -> queries.add(new ConfiguredQuery(Kind.ZONE, zone.name(), zone.query())));
    }
    return queries;
  }

  /// Returns `config` with this query in place of the one with the same kind and name.
  DiscoveryConfig putInto(DiscoveryConfig config) {
    var services = new HashMap<>(config.sqlServices());
    var frontEnds = new HashMap<>(config.frontEnds());
    switch (kind) {
      case SERVICES -> services.put(name, sql);
      case ZONE ->
          frontEnds.put(DnsConfig.class, config.frontEnd(DnsConfig.class).withZoneQuery(name, sql));
    }
    return new DiscoveryConfig(
        config.isEnabled(),
        config.host(),
        config.services(),
        config.servicePaths(),
        services,
        config.checkCaFile(),
        config.limits(),
        frontEnds);
  }

  /// Returns a message if the text is not exactly one query.
  public Optional<String> syntaxError() {
    try {
      var _ = Sql.parseSelect(sql);
      return Optional.empty();
    } catch (MalformedSqlException invalid) {
      return Optional.of(describe() + " cannot be parsed: " + invalid.getMessage());
    }
  }

  /// Returns a message if the query specifies a table or a column that does not exist.
  ///
  /// @param compiler prepares a statement on a connection with the schema
  public Optional<String> missingName(Function<String, @Nullable Statement> compiler) {
    try (Statement _ = compiler.apply(sql)) {
      return Optional.empty();
    } catch (SqliteException failure) {
      String reason = String.valueOf(failure.getMessage());
      return reason.contains("no such table") || reason.contains("no such column")
          ? Optional.of(describe() + " cannot run: " + reason)
          : Optional.empty();
    }
  }

  private String describe() {
    return switch (kind) {
      case SERVICES -> "the query " + name + " in discovery.sql_services";
      case ZONE -> "the query of " + name + " in discovery.dns_zones";
    };
  }
}
