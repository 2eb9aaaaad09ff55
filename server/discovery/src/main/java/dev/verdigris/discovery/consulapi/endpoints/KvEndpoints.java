package dev.verdigris.discovery.consulapi.endpoints;

import dev.verdigris.access.Access;
import dev.verdigris.access.Resource;
import dev.verdigris.discovery.consulapi.http.ApiException;
import dev.verdigris.discovery.consulapi.http.Reply;
import dev.verdigris.discovery.consulapi.http.Request;
import dev.verdigris.discovery.consulapi.http.Response;
import dev.verdigris.discovery.consulapi.http.Route;
import dev.verdigris.discovery.consulapi.json.JsonType;
import dev.verdigris.discovery.consulapi.kv.KeyRange;
import dev.verdigris.discovery.consulapi.kv.KvChange;
import dev.verdigris.discovery.consulapi.kv.KvStore;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.StoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/// `/v1/kv` and `/v1/txn`.
record KvEndpoints(KvStore kv, CatalogReader reader) {

  /// The limit on the total size of the values in one response.
  private static final long RESULT_BYTES_MAX = 16 << 20;

  private static final Response TRUE = Response.json(JsonType.BOOLEAN, true);
  private static final Response NOT_FOUND = Response.OK.withStatus(404);

  List<Route> routes() {
    return List.of(
        Route.get("kv/", this::get),
        new Route("PUT", "txn", Route.Permission.WRITE, this::transact),
        new Route("PUT", "kv/", Route.Permission.WRITE, this::put),
        new Route("DELETE", "kv/", Route.Permission.WRITE, this::delete));
  }

  private Reply get(Request request) {
    boolean isKeysOnly = request.flag("keys");
    KeyRange range = range(request, request.flag("recurse") || isKeysOnly);
    requireReadable(request, range);
    Predicate<String> visible = key -> request.caller().mayRead(Resource.KEY, key);
    Supplier<Response> render;
    if (isKeysOnly) {
      String separator = request.text("separator");
      render = () -> keys(range, visible, separator);
    } else {
      boolean isRaw = !range.isPrefix() && request.flag("raw");
      render =
          () -> {
            requireReadable(request, range); // The policy may have changed while the query waited.
            return entries(range, visible, isRaw);
          };
    }
    request.replaceIndex(kv.toIndex(range, request.index()));
    return reader.read(
        request,
        () -> kv.index(range),
        listener -> kv.watch(range, listener),
        true,
        guarded(render));
  }

  /// As in Consul, a hidden key is an error, while a list omits such keys.
  private static void requireReadable(Request request, KeyRange range) {
    if (!range.isPrefix()) {
      request.caller().require(Access.READ, Resource.KEY, range.key());
    }
  }

  private static void requireWritable(Request request, KeyRange range) {
    if (range.isPrefix()) {
      request.caller().requireAll(Access.WRITE, Resource.KEY, range.key());
    } else {
      request.caller().require(Access.WRITE, Resource.KEY, range.key());
    }
  }

  private Response keys(KeyRange range, Predicate<String> visible, String separator) {
    List<String> keys =
        kv.keys(range).stream()
            .filter(visible)
            .map(key -> {
              int end = separator.isEmpty() ? -1 : key.indexOf(separator, range.key().length());
              return end < 0 ? key : key.substring(0, end + separator.length());
            })
            .distinct()
            .toList();
    return keys.isEmpty() && !range.key().isEmpty()
        ? NOT_FOUND
        : Response.json(ConsulJson.STRINGS, keys);
  }

  private Response entries(KeyRange range, Predicate<String> visible, boolean isRaw) {
    List<KvStore.Entry> entries = kv.entries(range, visible, RESULT_BYTES_MAX);
    if (entries == null) {
      throw ApiException.badRequest(
          "the values are larger than "
              + (RESULT_BYTES_MAX >> 20)
              + " MiB in total; use a longer prefix, or the parameter keys");
    }
    if (entries.isEmpty()) {
      return NOT_FOUND;
    }
    if (isRaw) {
      return Response.raw(entries.getFirst().value());
    }
    return Response.json(out -> {
      out.writeStartArray();
      entries.forEach(entry -> write(out, entry));
      out.writeEndArray();
    });
  }

  private static void write(JsonGenerator out, KvStore.Entry entry) {
    out.writeStartObject();
    out.writeNumberProperty("LockIndex", 0);
    out.writeStringProperty("Key", entry.key());
    out.writeName("Flags").writeNumber(Long.toUnsignedString(entry.flags()));
    if (entry.value().length > 0) {
      out.writeBinaryProperty("Value", entry.value());
    } else {
      out.writeNullProperty("Value");
    }
    out.writeNumberProperty("CreateIndex", entry.createRevision());
    out.writeNumberProperty("ModifyIndex", entry.modifyRevision());
    out.writeEndObject();
  }

  private Reply put(Request request) {
    rejectConditions(request, "cas", "acquire", "release");
    KeyRange range = range(request, false);
    requireWritable(request, range);
    String key = range.key();
    long flags = request.unsigned("flags");
    requireCapacity(key);
    return write(() -> kv.put(key, request.body(), flags));
  }

  private void requireCapacity(String key) {
    if (kv.size() >= KvStore.KEYS_MAX && !kv.contains(key)) {
      throw ApiException.badRequest(
          "the limit of " + KvStore.KEYS_MAX + " keys has been reached; delete some");
    }
  }

  private Reply transact(Request request) {
    requireAvailable(request);
    return new Reply.Write(guarded(() -> apply(request, Transactions.parse(request.body()))));
  }

  /// Returns Consul's response to a transaction with forbidden operations, or null if it has none.
  private static @Nullable Response refusal(Request request, List<KvChange> changes) {
    var errors = new TreeMap<Integer, String>();
    for (int i = 0; i < changes.size(); i++) {
      try {
        requireWritable(request, changes.get(i).range());
      } catch (ApiException denied) {
        errors.put(i, String.valueOf(denied.getMessage()));
      }
    }
    return errors.isEmpty()
        ? null
        : Response.json(
                out -> {
                  out.writeStartObject()
                      .writeNullProperty("Results")
                      .writeArrayPropertyStart("Errors");
                  errors.forEach((index, what) ->
                      out.writeStartObject()
                          .writeNumberProperty("OpIndex", index)
                          .writeStringProperty("What", what)
                          .writeEndObject());
                  out.writeEndArray().writeEndObject();
                })
            .withStatus(409);
  }

  private Response apply(Request request, List<KvChange> changes) {
    Response refusal = refusal(request, changes);
    if (refusal != null) {
      return refusal;
    }
    var puts = new ArrayList<KvChange.Put>();
    for (KvChange each : changes) {
      requireValid(each.range());
      if (each instanceof KvChange.Put put) {
        requireCapacity(put.key());
        puts.add(put);
      }
    }
    kv.apply(changes, request.caller().auditor()::watch);
    return Response.json(out -> {
      out.writeStartObject().writeArrayPropertyStart("Results");
      for (KvChange.Put each : puts) {

        out.writeStartObject().writeName("KV");
        write(out, kv.describe(each.key(), each.flags()));
        out.writeEndObject();
      }
      out.writeEndArray().writeNullProperty("Errors").writeEndObject();
    });
  }

  private Reply delete(Request request) {
    rejectConditions(request, "cas");
    KeyRange range = range(request, request.flag("recurse"));
    requireWritable(request, range);
    return write(() -> kv.delete(range, request.caller().auditor()::watch));
  }

  private static void rejectConditions(Request request, String... names) {
    for (String name : names) {
      if (request.value(name) != null) {
        throw ApiException.needsConsensus("the parameter " + name);
      }
    }
  }

  private static Reply write(Runnable change) {
    return new Reply.Write(
        guarded(() -> {
          change.run();
          return TRUE;
        }));
  }

  private KeyRange range(Request request, boolean isPrefix) {
    requireAvailable(request);
    return requireValid(new KeyRange(request.argument(), isPrefix));
  }

  private void requireAvailable(Request request) {
    String local = reader.requireKnown("");
    String requested = reader.datacenter(request);
    if (!requested.equals(local)) {
      throw Request.invalid(
          "dc", local + ", because all datacenters share one KV store", requested);
    }
    reader.requireReady();
    if (!kv.isReady()) {
      throw new ApiException(503, "this node has not loaded the KV table yet; retry later");
    }
  }

  private static KeyRange requireValid(KeyRange range) {
    String key = range.key();
    if (key.isEmpty() && !range.isPrefix()) {
      throw ApiException.badRequest("the key is missing");
    }
    if (key.length() > KvStore.KEY_CHARS_MAX || key.indexOf('\0') >= 0) {
      throw ApiException.badRequest(
          "a key must have at most " + KvStore.KEY_CHARS_MAX + " characters, and no NUL character");
    }
    return range;
  }

  private static Supplier<Response> guarded(Supplier<Response> access) {
    return () -> {
      try {
        return access.get();
      } catch (StoreException | SqliteException failure) {
        throw new ApiException(503, "cannot access the KV table: " + failure.getMessage());
      }
    };
  }
}
