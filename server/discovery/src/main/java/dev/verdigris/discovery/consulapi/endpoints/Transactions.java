package dev.verdigris.discovery.consulapi.endpoints;

import dev.verdigris.discovery.consulapi.http.ApiException;
import dev.verdigris.discovery.consulapi.kv.KeyRange;
import dev.verdigris.discovery.consulapi.kv.KvChange;
import dev.verdigris.discovery.definition.InvalidDefinitionException;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Parses the body of `/v1/txn`. Only KV writes without a condition are supported.
final class Transactions {
  private static final int OPERATIONS_MAX = 128;

  private Transactions() {}

  static List<KvChange> parse(byte[] body) {
    try {
      if (!(JsonBody.parse(body) instanceof List<?> operations)) {
        throw ApiException.badRequest("the body must be a list of operations");
      } else if (operations.size() > OPERATIONS_MAX) {
        throw new ApiException(
            413, "a transaction may have at most " + OPERATIONS_MAX + " operations");
      }
      return operations.stream()
          .map(each -> change(field(each, "KV", Map.class, Map.of())))
          .toList();
    } catch (InvalidDefinitionException | IllegalArgumentException invalid) {
      throw ApiException.badRequest("invalid transaction: " + invalid.getMessage());
    }
  }

  private static KvChange change(Object operation) {
    String key = field(operation, "Key", String.class, "");
    byte[] value =
        Base64.getDecoder()
            .decode(field(operation, "Value", String.class, "").replaceAll("[\r\n]", ""));
    return switch (field(operation, "Verb", String.class, "")) {
      case "set" ->
          new KvChange.Put(
              key,
              value,
              Long.parseUnsignedLong(field(operation, "Flags", Number.class, 0).toString()));
      case "delete" -> new KvChange.Delete(new KeyRange(key, false));
      case "delete-tree" -> new KvChange.Delete(new KeyRange(key, true));
      default ->
          throw ApiException.needsConsensus(
              "a transaction with other operations than set, delete and delete-tree of KV");
    };
  }

  /// Returns a field whose name matches in any case.
  private static <T> T field(@Nullable Object json, String name, Class<T> type, T absent) {
    if (json instanceof Map<?, ?> object) {
      for (Map.Entry<?, ?> each : object.entrySet()) {
        if (each.getValue() != null && each.getKey().toString().equalsIgnoreCase(name)) {
          if (!type.isInstance(each.getValue())) {
            throw new IllegalArgumentException(name + " has the wrong type");
          }
          return type.cast(each.getValue());
        }
      }
    }
    return absent;
  }
}
