package dev.verdigris.discovery.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FreshnessTest {
  @ParameterizedTest
  @CsvSource({
    ",starting,1,stale",
    "stale,starting,1,stale",
    "stale,starting,600,current",
    "current,starting,1,current",
    ",flowing,1,current"
  })
  void regionBecomesCurrentOnlyAfterItsFirstExport(
      @Nullable String before, String export, long seconds, String expected) {
    String bridges =
        "{\"export\":{\"status\":\"%s\",\"reason\":\"\",\"writes\":\":discovery_remote_services\"}}"
            .formatted(export);
    var self =
        new GatewayRow(
            "1", "eu-1", "eu", "a", GatewayState.ACTIVE, BridgeDescriptions.NONE, 1, 2, 1, 1);
    var other =
        new GatewayRow(
            "2",
            "us-1",
            "us",
            "b",
            GatewayState.ACTIVE,
            BridgeDescriptions.parse(bridges),
            1,
            2,
            2,
            1);
    var tables = new RegionStatuses();
    List<Row> rows = before == null ? List.of() : List.of(new Row(List.of("us", before, 0L, 1L)));

    Freshness.write(
        tables, rows, self, List.of(self, other), Map.of("2", List.of()), seconds * 1000);

    assertThat(tables.written.getOrDefault("us", before)).isEqualTo(expected);
  }

  private static final class RegionStatuses implements GatewayTables {
    final Map<String, String> written = new HashMap<>();

    @Override
    public void putRegion(
        String region, String status, boolean keepsSince, @Nullable Long rttMillis) {
      written.put(region, status);
    }

    @Override
    public Map<String, GatewayRow> gateways() {
      return Map.of();
    }

    @Override
    public List<Row> regions() {
      return List.of();
    }

    @Override
    public void put(GatewayRow row) {}

    @Override
    public void deleteGateway(String id) {}

    @Override
    public void deleteRegion(String region) {}

    @Override
    public void deleteRetiredRegions() {}
  }
}
