package dev.verdigris.discovery.consulapi.endpoints;

import dev.verdigris.access.Access;
import dev.verdigris.access.Resource;
import dev.verdigris.discovery.catalog.Catalog;
import dev.verdigris.discovery.catalog.Lookup;
import dev.verdigris.discovery.catalog.Topic;
import dev.verdigris.discovery.consulapi.http.ApiException;
import dev.verdigris.discovery.consulapi.http.Reply;
import dev.verdigris.discovery.consulapi.http.Request;
import dev.verdigris.discovery.consulapi.http.Response;
import dev.verdigris.discovery.consulapi.http.Route;
import dev.verdigris.discovery.consulapi.json.JsonType;
import dev.verdigris.discovery.consulapi.json.ObjectType;
import dev.verdigris.discovery.definition.InvalidDefinitionException;
import dev.verdigris.discovery.definition.Json;
import dev.verdigris.discovery.definition.QueryDefinition;
import dev.verdigris.discovery.model.Instance;
import dev.verdigris.discovery.queries.PreparedQuery;
import dev.verdigris.discovery.queries.QueryIndex;
import dev.verdigris.discovery.queries.QueryStore;
import dev.verdigris.sqlite.SqliteException;
import dev.verdigris.store.StoreException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/// `/v1/query`. A query without a name needs the permissions for the empty name.
record QueryEndpoints(Catalog catalog, CatalogReader reader, QueryStore store) {
  private record Result(
      QueryDefinition query, List<Instance> nodes, String datacenter, Lookup lookup, long index) {}

  private static final JsonType<Result> RESULT =
      new ObjectType<Result>()
          .string("Service", each -> each.query.service().service())
          .field("Nodes", JsonType.listOf(ConsulJson.HEALTH_ENTRY), Result::nodes)
          .field("DNS", ConsulJson.STRING_MAP, each -> Map.of("TTL", each.query.ttl()))
          .string("Datacenter", Result::datacenter)
          .integer("Failovers", each -> each.lookup.tried().size())
          .integer("Index", Result::index)
          .integer("LastContact", each -> each.lookup.ageMillis() * 1_000_000)
          .field("KnownLeader", JsonType.BOOLEAN, each -> each.lookup.ageMillis() == 0)
          .string("ConsistencyLevel", _ -> "");

  private static final String NOT_FOUND = "Query not found";

  List<Route> routes() {
    return List.of(
        Route.get("query", this::list),
        new Route("POST", "query", Route.Permission.REGISTER, this::create),
        Route.get("query/", this::read),
        Route.put("query/", request -> replace(request, parse(request))),
        new Route(
            "DELETE", "query/", Route.Permission.REGISTER, request -> replace(request, null)));
  }

  /// Each region has its own queries.
  private void requireLocal(Request request) {
    reader.requireReady();
    if (!reader.datacenter(request).equals(catalog.localNode().datacenter())) {
      throw ApiException.badRequest(
          "a prepared query starts in the local datacenter; omit dc, and use Failover");
    }
  }

  private static QueryDefinition parse(Request request) {
    try {
      return QueryDefinition.parse(JsonBody.definition(request));
    } catch (InvalidDefinitionException invalid) {
      throw ApiException.badRequest("invalid query: " + invalid.getMessage());
    }
  }

  private Reply create(Request request) {
    requireLocal(request);
    QueryDefinition definition = parse(request);
    String chosen = request.text("id").toLowerCase(Locale.ROOT);
    if (!chosen.isEmpty() && !QueryDefinition.isId(chosen)) {
      throw Request.invalid("id", "a UUID", chosen);
    }
    return new Reply.Write(() -> {
      String id = chosen.isEmpty() ? UUID.randomUUID().toString() : chosen;
      PreparedQuery old = store.current().withId(id);
      if (old != null) {
        request.caller().require(Access.WRITE, Resource.QUERY, old.definition().name());
      }
      write(request, id, definition);
      return json(Json.write(Map.of("ID", id)));
    });
  }

  /// @param definition null to delete the query
  private Reply replace(Request request, @Nullable QueryDefinition definition) {
    requireLocal(request);
    String id = request.argument("a query ID");
    return new Reply.Write(() -> {
      PreparedQuery old = found(store.current().withId(id));
      request.caller().require(Access.WRITE, Resource.QUERY, old.definition().name());
      write(request, old.id(), definition);
      return Response.OK;
    });
  }

  private void write(Request request, String id, @Nullable QueryDefinition definition) {
    if (definition != null) {
      request.caller().require(Access.WRITE, Resource.QUERY, definition.name());
    }
    try {
      store.write(id, definition);
    } catch (InvalidDefinitionException invalid) {
      throw ApiException.badRequest("invalid query: " + invalid.getMessage());
    } catch (StoreException | SqliteException failure) {
      throw new ApiException(503, "the query cannot be stored: " + failure.getMessage());
    }
  }

  private Reply list(Request request) {
    return definitions(
        request,
        all ->
            describe(
                all.all().stream()
                    .filter(
                        each -> request.caller().mayRead(Resource.QUERY, each.definition().name()))
                    .toList()));
  }

  private Reply read(Request request) {
    String path = request.argument();
    String name = path.substring(0, Math.max(0, path.lastIndexOf('/')));
    if (path.isEmpty()) {
      return list(request);
    } else if (path.endsWith("/execute")) {
      return execute(request, name);
    } else if (path.endsWith("/explain")) {
      return definitions(
          request, all -> explain(readable(request, all.resolve(name)), all.index()));
    }
    return definitions(request, all -> describe(List.of(readable(request, all.withId(path)))));
  }

  private Reply definitions(Request request, Function<QueryIndex, String> render) {
    requireLocal(request);
    return reader.read(
        request,
        () -> store.current().index(),
        store::watch,
        false,
        () -> json(render.apply(store.current())));
  }

  private static PreparedQuery readable(Request request, @Nullable PreparedQuery query) {
    request.caller().require(Access.READ, Resource.QUERY, found(query).definition().name());
    return found(query);
  }

  private Reply execute(Request request, String name) {
    requireLocal(request);
    Consistency consistency = Consistency.parse(request);
    String near = request.text("near");
    long limit = request.unsigned("limit");
    if (request.flag("connect")) {
      throw ApiException.badRequest(
          "the parameter connect is not supported: there is no service mesh");
    }
    Function<Lookup, Response> render =
        lookup -> {
          long index = catalog.lastIndex();
          PreparedQuery query = found(store.current().resolve(name));
          QueryDefinition.Selection selection = query.definition().service();
          var nodes =
              new ArrayList<>(
                  query.execute(catalog, lookup, each -> Visibility.ofInstance(request, each)));
          if (!catalog.isComplete(new Topic.OfService(selection.service()))) {
            throw new ApiException(503, catalog.incompleteReason());
          }
          Collections.shuffle(nodes);
          sort(nodes, near.isEmpty() ? selection.near() : near);
          String last =
              lookup.tried().isEmpty()
                  ? catalog.localNode().datacenter()
                  : lookup.tried().getLast();
          String datacenter = nodes.isEmpty() ? last : nodes.getFirst().node().datacenter();
          List<Instance> first = limit <= 0 ? nodes : nodes.stream().limit(limit).toList();
          return Response.json(
              RESULT, new Result(query.definition(), first, datacenter, lookup, index));
        };
    return reader.afterSync(
        consistency,
        new Reply.Read(catalog::lastIndex, false, () -> consistency.render(catalog, null, render)));
  }

  /// The instances of the node `near` come first. Only this node's distances to the others are known.
  private void sort(List<Instance> instances, String near) {
    boolean isThisNode = PreparedQuery.isThisNode(near, catalog);
    var nanos = new HashMap<String, Long>(); // Each is read once, because it may change meanwhile.
    Function<String, Long> distance =
        node -> isThisNode ? catalog.roundTripNanos(node) : node.equalsIgnoreCase(near) ? 0L : 1L;
    instances.sort(
        Comparator.comparingLong(each -> nanos.computeIfAbsent(each.node().name(), distance)));
  }

  private static PreparedQuery found(@Nullable PreparedQuery query) {
    if (query == null) {
      throw new ApiException(404, NOT_FOUND);
    }
    return query;
  }

  private static String describe(List<PreparedQuery> queries) {
    return Json.generate(json -> {
      json.writeStartArray();
      queries.forEach(each -> write(json, each));
      json.writeEndArray();
    });
  }

  private static String explain(PreparedQuery query, long index) {
    return Json.generate(json -> {
      write(json.writeStartObject().writeName("Query"), query);
      json.writeNumberProperty("Index", index);
      json.writeNumberProperty("LastContact", 0);
      json.writeBooleanProperty("KnownLeader", true);
      json.writeStringProperty("ConsistencyLevel", "");
      json.writeEndObject();
    });
  }

  private static void write(JsonGenerator json, PreparedQuery query) {
    query.definition().writeStored(json, query.id(), query.writtenMicros());
  }

  private static Response json(String text) {
    return Response.json(JsonType.VERBATIM, text);
  }
}
