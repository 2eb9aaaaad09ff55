package dev.verdigris.discovery;

import dev.verdigris.discovery.definition.InvalidDefinitionException;
import dev.verdigris.discovery.definition.SqlInstanceParser;
import dev.verdigris.discovery.dns.DnsConfig;
import dev.verdigris.discovery.environment.ResultListener.InvalidResultException;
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
import java.util.stream.IntStream;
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
      return Optional.of(
          describe() + " cannot be parsed as a SELECT statement: " + invalid.getMessage());
    }
  }

  /// Returns a message if the query does not compile, has parameters or returns the wrong columns.
  ///
  /// @param compiler prepares a statement on a connection with the schema
  public Optional<String> compileError(Function<String, @Nullable Statement> compiler) {
    try (Statement statement = compiler.apply(sql)) {
      if (statement == null || statement.parameterCount() > 0) {
        return Optional.of(cannotRun("it must be a SELECT statement without parameters"));
      }
      List<String> columns =
          IntStream.range(0, statement.columnCount()).mapToObj(statement::columnName).toList();
      switch (kind) {
        case SERVICES -> SqlInstanceParser.checkColumns(columns);
        case ZONE -> DnsConfig.SqlZone.checkColumns(columns);
      }
      return Optional.empty();
    } catch (SqliteException | InvalidDefinitionException | InvalidResultException failure) {
      return Optional.of(cannotRun(String.valueOf(failure.getMessage())));
    }
  }

  String cannotRun(String reason) {
    return describe() + " cannot run: " + reason;
  }

  private String describe() {
    return switch (kind) {
      case SERVICES -> "the query " + name + " in discovery.sql_services";
      case ZONE -> "the query of " + name + " in discovery.dns_zones";
    };
  }
}
