package dev.verdigris.bridge;

import dev.verdigris.discovery.bridge.BridgeLimits;
import dev.verdigris.sql.Expression;
import dev.verdigris.sql.Name;
import dev.verdigris.sql.Select;
import dev.verdigris.sql.Source;
import dev.verdigris.sql.parser.Sql;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The `[bridge]` configuration section.
///
/// @param region empty if the section is absent
/// @param regional the regional node; null, like `global`, unless this node is a gateway
public record BridgeConfig(
    String region, String name, @Nullable Api regional, @Nullable Api global, List<Query> queries) {
  static final String EXPORT = "discovery-export";
  static final String IMPORT = "discovery-import";
  static final String DETAIL_EXPORT = "discovery-detail-export";
  static final String DETAIL_IMPORT = "discovery-detail-import";
  static final List<String> BUILT_IN = List.of(EXPORT, IMPORT, DETAIL_EXPORT, DETAIL_IMPORT);

  /// The HTTP API of one of the gateway's two nodes.
  record Api(URI url, @Nullable String token, @Nullable Path caFile) {
    @Override
    public String toString() {
      return url.toString();
    }
  }

  /// What one bridge copies.
  ///
  /// @param isUp whether the region is the source, and the global cluster the target
  record Query(
      String name,
      boolean isUp,
      String sql,
      String table,
      List<String> health,
      BridgeLimits limits) {
    /// Returns whether the query's parameter is the actor of the gateway's regional node.
    boolean isExport() {
      return isUp && BUILT_IN.contains(name);
    }

    /// Returns a value that differs between two gateways that fill the table differently.
    String definition() {
      return Integer.toHexString(Objects.hash(name, sql));
    }

    /// Returns the tables that the query reads, as `REGION:TABLE` or, if global, as `:TABLE`.
    List<String> reads(String region) {
      Select select = Sql.parseSelect(sql);
      return Stream.concat(
              select.findAll(Source.Table.class).stream().map(Source.Table::name),
              select.findAll(Expression.InTable.class).stream().map(Expression.InTable::table))
          .map(each -> (isUp ? region : "") + ":" + each.folded())
          .toList();
    }

    /// Returns the target table, in the form of [#reads].
    String writes(String region) {
      return (isUp ? "" : region) + ":" + Name.folded(table);
    }
  }
}
