package dev.verdigris.discovery.historyservice;

import dev.verdigris.admin.AdminRequest;
import dev.verdigris.admin.JsonFields;
import dev.verdigris.admin.RequestArguments;
import dev.verdigris.discovery.history.HistoryQuery;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Request `{"Service":{"History":{"service":"web"}}}`: One
/// [page of the history](http.md#post-v1discoveryhistory). The fields are the parameters of that
/// route.
public record HistoryRequest(HistoryQuery query) implements AdminRequest {
  @Override
  public Object toJson() {
    return Map.of(
        "Service",
        Map.of(
            "History",
            Map.of(
                "service",
                query.service(),
                "node",
                query.node(),
                "since",
                query.sinceMillis(),
                "until",
                query.untilMillis(),
                "cursor",
                query.cursor(),
                "limit",
                query.limit())));
  }

  /// Returns the request that `json` encodes, or null if it encodes another.
  public static @Nullable HistoryRequest fromJson(Object json) {
    RequestArguments fields = RequestArguments.at(json, "Service", "History");
    return fields == null ? null : new HistoryRequest(parse(fields));
  }

  /// Reads the fields of the admin request, or the parameters of the HTTP route.
  ///
  /// @throws IllegalArgumentException if one is unknown or invalid
  static HistoryQuery parse(RequestArguments fields) {
    for (String name : fields.names()) {
      if (!List.of("service", "node", "since", "until", "cursor", "limit").contains(name)) {
        throw new IllegalArgumentException("unknown parameter " + name);
      }
    }
    return new HistoryQuery(
        JsonFields.text(fields.fields(), "service"),
        JsonFields.text(fields.fields(), "node"),
        number(fields, "since", 0),
        number(fields, "until", Long.MAX_VALUE),
        number(fields, "cursor", 0),
        number(fields, "limit", HistoryQuery.LIMIT_MAX));
  }

  private static long number(RequestArguments fields, String name, long absent) {
    Object value = fields.get(name);
    try {
      return value == null ? absent : Long.parseLong(value.toString());
    } catch (NumberFormatException invalid) {
      throw new IllegalArgumentException(name + " must be an integer, not " + value, invalid);
    }
  }
}
