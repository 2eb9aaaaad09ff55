package dev.verdigris.discovery.consulapi.endpoints;

import dev.verdigris.discovery.catalog.Catalog;
import dev.verdigris.discovery.catalog.Lookup;
import dev.verdigris.discovery.catalog.ServiceView;
import dev.verdigris.discovery.catalog.Topic;
import dev.verdigris.discovery.consulapi.http.ApiException;
import dev.verdigris.discovery.consulapi.http.Reply;
import dev.verdigris.discovery.consulapi.http.Request;
import dev.verdigris.discovery.consulapi.http.Response;
import dev.verdigris.discovery.consulapi.json.JsonType;
import dev.verdigris.discovery.model.Instance;
import dev.verdigris.discovery.model.Node;
import dev.verdigris.discovery.model.NodeView;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reads the parameters that many endpoints share, and builds their replies.
final class CatalogReader {
  /// The most tags, checks and metadata entries in a small response: about 25 typical instances.
  private static final int SMALL_VALUES_MAX = 200;

  private final Catalog catalog;
  private final SharedSync sync;

  CatalogReader(Catalog catalog, SharedSync sync) {
    this.sync = sync;
    this.catalog = catalog;
  }

  /// Rejects a read until this node has caught up, because clients would act on a partial result.
  void requireReady() {
    if (!catalog.isReady()) {
      throw new ApiException(503, "this node has not caught up with the cluster yet; retry later");
    }
  }

  /// Reads `dc`, and returns the datacenter that the request concerns.
  String datacenter(Request request) {
    return requireKnown(request.text("dc"));
  }

  /// Returns a datacenter as the catalog spells it, or the local one for an empty name.
  String requireKnown(String requested) {
    String local = catalog.localNode().datacenter();
    if (requested.isEmpty() || requested.equalsIgnoreCase(local)) {
      return local;
    }
    requireReady();
    if (catalog.region(requested) != null) {
      throw ApiException.badRequest(
          "the datacenter "
              + requested
              + " is another region; only its catalog and health can be read from here");
    }
    return catalog.datacenters().stream()
        .filter(requested::equalsIgnoreCase)
        .findFirst()
        .orElseThrow(() ->
            new ApiException(
                500,
                "No path to datacenter "
                    + requested
                    + "; the known datacenters are "
                    + datacenters()));
  }

  /// Returns the datacenters of this cluster, and then the other regions.
  List<String> datacenters() {
    return Stream.concat(
            catalog.datacenters().stream(),
            catalog.regions().stream().map(region -> region.localNode().datacenter()))
        .distinct()
        .toList();
  }

  /// Reads `dc` and `node-meta`. The result does not test whether the caller may see a node.
  Predicate<Node> nodes(Request request) {
    requireReady();
    String datacenter = datacenter(request);
    return nodesAnywhere(request).and(node -> node.datacenter().equalsIgnoreCase(datacenter));
  }

  /// Reads `node-meta`.
  static Predicate<Node> nodesAnywhere(Request request) {
    List<String> meta = request.values("node-meta");
    return node -> meta.isEmpty() || meta.stream().allMatch(pair -> hasMeta(node, pair));
  }

  private static boolean hasMeta(Node node, String pair) {
    String[] parts = pair.split(":", 2);
    return pair.isEmpty() || (parts.length == 2 ? parts[1] : "").equals(node.meta().get(parts[0]));
  }

  /// Reads `dc`, `node-meta` and `tag`.
  Predicate<Instance> instances(Request request) {
    return inDatacenter(request, instancesAnywhere(request));
  }

  /// Reads `dc`, and restricts `selector` to it.
  Predicate<Instance> inDatacenter(Request request, Predicate<Instance> selector) {
    requireReady();
    String datacenter = datacenter(request);
    return each -> each.node().datacenter().equalsIgnoreCase(datacenter) && selector.test(each);
  }

  /// Reads `node-meta` and `tag`, and selects only what the caller may see.
  static Predicate<Instance> instancesAnywhere(Request request) {
    List<String> meta = request.values("node-meta");
    List<String> tags = request.values("tag");
    return each ->
        Visibility.ofInstance(request, each)
            && (meta.isEmpty() || meta.stream().allMatch(pair -> hasMeta(each.node(), pair)))
            && (tags.isEmpty()
                || tags.stream().allMatch(tag -> tag.isEmpty() || each.service().hasTag(tag)));
  }

  /// Replies with the instances of the service in the path, and reads `dc` and the parameters of
  /// [#instancesAnywhere] and [#list]. During a failover, those of the other region replace the
  /// local ones if `onlyPassing`, and otherwise follow them, so that monitoring sees the outage.
  Reply service(Request request, JsonType<Instance> type, boolean onlyPassing) {
    String name = request.argument("a service name");
    boolean mayFailOver = request.peek("dc").isEmpty();
    Predicate<Instance> anywhere = instancesAnywhere(request);
    Predicate<Instance> instances = inDatacenter(request, anywhere);
    return list(
        request,
        new Topic.OfService(name),
        type,
        Instance::host,
        (lookup, filter) -> {
          ServiceView service = catalog.service(name);
          Predicate<Instance> selector = instances.and(filter);
          if (!mayFailOver || (catalog.regions().isEmpty() && service.failover().isNone())) {
            return select(service, onlyPassing, selector);
          }
          List<Instance> best = lookup.rank(service, onlyPassing, anywhere.and(filter)).instances();
          return onlyPassing
              ? best.stream()
              : Stream.concat(
                  select(service, false, selector), best.stream().filter(instances.negate()));
        });
  }

  static Stream<Instance> select(
      ServiceView service, boolean onlyPassing, Predicate<Instance> selector) {
    return onlyPassing
        ? service.available(null, true, selector).stream()
        : service.instances().stream().filter(selector);
  }

  /// Replies with a list, and reads `filter`, `near` and the parameters of [#read].
  ///
  /// @param elements returns the elements that match the given filter
  <T> Reply list(
      Request request,
      Topic topic,
      JsonType<T> type,
      Function<T, NodeView> nodeOf,
      BiFunction<Lookup, Predicate<T>, Stream<T>> elements) {
    Selector<T> selector = Selector.parse(request, type);
    boolean isNearestFirst = isNearestFirst(request);
    return read(
        request,
        topic,
        () -> catalog.index(topic),
        listener -> catalog.watch(topic, listener),
        !isNearestFirst,
        () -> selector.filter() == null && isSmall(topic),
        lookup -> {
          Stream<T> selected = elements.apply(lookup, selector.start());
          if (isNearestFirst) {
            // Each time is read once, because it may change during the sort.
            var nanos = new HashMap<String, Long>();
            selected =
                selected.sorted(
                    Comparator.comparingLong(each ->
                        nanos.computeIfAbsent(nodeOf.apply(each).name(), catalog::roundTripNanos)));
          }
          return Response.json(JsonType.listOf(type), selected.toList());
        });
  }

  /// Returns whether a topic is a service whose JSON has few strings of variable length.
  private boolean isSmall(Topic topic) {
    if (!(topic instanceof Topic.OfService(String name))) {
      return false;
    }
    ServiceView service = catalog.service(name);
    if (!catalog.regions().isEmpty()
        && (service.instances().isEmpty() || !service.failover().isNone())) {
      return false; // The instances of another region may be added.
    }
    int values = 0;
    for (Instance each : service.instances()) {
      // The instance and each of its checks list the tags.
      int copies = 1 + each.checks().size();
      values += copies * (1 + each.service().tags().size()) + each.host().checks().size();
      values += each.service().meta().size() + each.node().meta().size();
      if (values > SMALL_VALUES_MAX) {
        return false;
      }
    }
    return true;
  }

  private boolean isNearestFirst(Request request) {
    String near = request.text("near");
    boolean isLocal = near.equals("_agent") || near.equalsIgnoreCase(catalog.localNode().name());
    if (!isLocal && !near.isEmpty()) {
      request.countIgnored(); // Consul does not sort either if it has no coordinates of that node.
    }
    return isLocal;
  }

  /// Replies with data that depends only on `topic`, and reads `index`, `wait` and the consistency
  /// parameters.
  Reply read(Request request, Topic topic, boolean isCacheable, Supplier<Response> render) {
    return read(
        request,
        topic,
        () -> catalog.index(topic),
        listener -> catalog.watch(topic, listener),
        isCacheable,
        () -> false,
        _ -> render.get());
  }

  Reply read(
      Request request,
      LongSupplier index,
      Function<Runnable, Catalog.Watch> watch,
      boolean isCacheable,
      Supplier<Response> render) {
    return read(request, null, index, watch, isCacheable, () -> false, _ -> render.get());
  }

  /// @param topic null if the data is not in the catalog
  private Reply read(
      Request request,
      @Nullable Topic topic,
      LongSupplier index,
      Function<Runnable, Catalog.Watch> watch,
      boolean isCacheable,
      BooleanSupplier isSmall,
      Function<Lookup, Response> render) {
    requireReady();
    Consistency consistency = Consistency.parse(request);
    long known = request.index();
    Duration timeout = request.timeout();
    BooleanSupplier isComplete = () -> topic == null || catalog.isComplete(topic);
    var read =
        new Reply.Read(
            () -> ifComplete(index.getAsLong(), isComplete),
            isCacheable,
            isSmall,
            () -> ifComplete(consistency.render(catalog, topic, render), isComplete));
    // An index that this node has not issued comes from Consul, another node or a clock that was
    // wrong. Waiting for it would hide changes, so the client gets a valid index at once.
    Reply reply =
        known <= 0 || known > catalog.lastIndex()
            ? read
            : new Reply.Blocking(
                watch,
                () -> index.getAsLong() > known || !isComplete.getAsBoolean(),
                timeout,
                read);
    return afterSync(consistency, reply);
  }

  Reply afterSync(Consistency consistency, Reply reply) {
    return consistency.isConsistent() ? new Reply.Delayed(sync::request, reply) : reply;
  }

  private <T> T ifComplete(T result, BooleanSupplier isComplete) {
    if (!isComplete.getAsBoolean()) {
      throw new ApiException(503, catalog.incompleteReason());
    }
    return result;
  }
}
