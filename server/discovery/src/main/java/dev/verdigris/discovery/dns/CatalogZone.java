package dev.verdigris.discovery.dns;

import dev.verdigris.discovery.catalog.Catalog;
import dev.verdigris.discovery.catalog.Coverage;
import dev.verdigris.discovery.catalog.Lookup;
import dev.verdigris.discovery.catalog.Topic;
import dev.verdigris.discovery.definition.GoDuration;
import dev.verdigris.discovery.definition.QueryDefinition;
import dev.verdigris.discovery.model.Node;
import dev.verdigris.discovery.model.NodeView;
import dev.verdigris.discovery.queries.PreparedQuery;
import dev.verdigris.discovery.queries.QueryIndex;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.Name;
import org.xbill.DNS.ReverseMap;
import org.xbill.DNS.Type;

/// The catalog under Consul's names, which `docs/reference/dns.md` lists. Not thread-safe.
final class CatalogZone implements Zone {

  private final Catalog catalog;
  private final Supplier<QueryIndex> queries;
  private final DnsConfig config;
  private final Name origin;
  private final int ttlSeconds;
  private final CatalogRecords records;
  private final ServiceAnswers services;
  private final Map<Catalog, CatalogZone> regionZones = new HashMap<>();

  /// The names that only have node names below them, such as `example` for the node `a.example`.
  private Set<String> nodeParents = Set.of();

  private long nodeParentsIndex;

  CatalogZone(Catalog catalog, Supplier<QueryIndex> queries, DnsConfig config) {
    this.queries = queries;
    this.catalog = catalog;
    this.config = config;
    this.origin = Names.child(config.domain(), Name.root);
    this.ttlSeconds = config.ttlSeconds();
    this.records = new CatalogRecords(origin);
    this.services = new ServiceAnswers(catalog, records, config.onlyPassing());
  }

  @Override
  public Name origin() {
    return origin;
  }

  @Override
  public int ttlSeconds() {
    return ttlSeconds;
  }

  @Override
  public Answer lookup(Name name, int type) {
    List<String> labels = Names.labelsBelow(origin, name);
    if (labels.isEmpty()) {
      return Answer.NO_DATA;
    } else if (isKind(labels.getLast())) {
      return lookupIn(null, labels, type);
    }
    // The datacenter is written as DC or as DC.dc.
    int end = labels.size();
    if (labels.getLast().equals("dc") && !isDatacenter("dc") && catalog.region("dc") == null) {
      end--;
    }
    int start = end;
    while (start > 0 && !isKind(labels.get(start - 1))) {
      start--;
    }
    String datacenter = String.join(".", labels.subList(start, end));
    Catalog region = catalog.region(datacenter);
    if (region != null) {
      return zoneOf(region).lookup(name, type);
    } else if (isDatacenter(datacenter)) {
      return start == 0 ? Answer.NO_DATA : lookupIn(datacenter, labels.subList(0, start), type);
    } else if (start > 0) {
      return Answer.NO_SUCH_NAME;
    } else if (labels.equals(List.of("ns"))) {
      return ofNode(catalog.localNode().name(), catalog.localNode().datacenter(), type);
    }
    return end == 0 ? Answer.NO_DATA : Answer.NO_SUCH_NAME;
  }

  private CatalogZone zoneOf(Catalog region) {
    if (!regionZones.containsKey(region)) {
      regionZones.keySet().retainAll(catalog.regions());
    }
    return regionZones.computeIfAbsent(region, _ -> new CatalogZone(region, queries, config));
  }

  /// Returns the NS record of this node.
  Rdata nameServer() {
    Node local = catalog.localNode();
    NodeView view = catalog.node(local.name());
    return records.nameServer(local, view == null ? null : view.ip());
  }

  /// Returns the PTR record for the reverse name of a node's or an instance's address, or null.
  @Nullable Rdata pointer(Name reverse) {
    InetAddress address = addressOf(reverse);
    if (address == null) {
      return null;
    }
    List<NodeView> nodes = catalog.nodesAt(address);
    Name target = nodes.isEmpty() ? serviceAt(address) : records.nameOf(nodes.getFirst().node());
    return target == null ? null : Rdata.pointer(target);
  }

  private @Nullable Name serviceAt(InetAddress address) {
    List<String> names = catalog.serviceNamesAt(address);
    if (names.isEmpty()) {
      return null;
    }
    String datacenter = catalog.localNode().datacenter();
    if (catalog.datacenters().size() > 1) {
      datacenter =
          catalog.service(names.getFirst()).instances().stream()
              .filter(instance -> address.equals(instance.ip()))
              .map(instance -> instance.node().datacenter())
              .findFirst()
              .orElse(datacenter);
    }
    return records.nameOf(names.getFirst(), "service", datacenter);
  }

  private static @Nullable InetAddress addressOf(Name reverse) {
    try {
      InetAddress address = ReverseMap.fromName(reverse);
      // The parser also accepts prefixes, such as 10.in-addr.arpa.
      return ReverseMap.fromAddress(address).equals(reverse) ? address : null;
    } catch (UnknownHostException | IllegalArgumentException _) {
      return null;
    }
  }

  /// Returns whether a label says what the labels in front of it are.
  private static boolean isKind(String label) {
    return switch (label) {
      case "service", "node", "addr", "query" -> true;
      default -> label.startsWith("_");
    };
  }

  private boolean isDatacenter(String name) {
    for (String each : catalog.datacenters()) {
      if (each.equalsIgnoreCase(name)) {
        return true;
      }
    }
    return false;
  }

  /// @param datacenter null if the name has none
  /// @param labels end with a kind
  private Answer lookupIn(@Nullable String datacenter, List<String> labels, int type) {
    List<String> subject = labels.subList(0, labels.size() - 1);
    if (subject.isEmpty()) {
      return Answer.NO_DATA;
    }
    return switch (labels.getLast()) {
      case "service" -> ofService(subject, datacenter, type);
      case "query" -> ofQuery(subject, datacenter, type);
      case "node" -> ofNode(String.join(".", subject), datacenter, type);
      case "addr" ->
          subject.size() == 1 ? ofAddress(subject.getFirst(), type) : Answer.NO_SUCH_NAME;
      default -> ofService(labels, datacenter, type);
    };
  }

  /// @param labels `[TAG.]SERVICE`, or `_SERVICE._TAG` as in RFC 2782
  private Answer ofService(List<String> labels, @Nullable String datacenter, int type) {
    String last = labels.getLast();
    if (labels.size() == 2 && last.startsWith("_") && labels.getFirst().startsWith("_")) {
      String tag = last.equals("_tcp") ? null : last.substring(1);
      return services.lookup(labels.getFirst().substring(1), tag, datacenter, type);
    }
    if (labels.size() > 1) {
      String tag = String.join(".", labels.subList(0, labels.size() - 1));
      return services.lookup(last, tag, datacenter, type);
    }
    Answer answer = services.lookup(last, null, datacenter, type);
    return answer instanceof Answer.NoSuchName && last.startsWith("_") ? Answer.NO_DATA : answer;
  }

  /// @param labels a query's name or ID, or `_NAME._PROTOCOL` as in RFC 2782
  private Answer ofQuery(List<String> labels, @Nullable String datacenter, int type) {
    boolean isLocal =
        datacenter == null
            || (catalog.coverage().equals(Coverage.COMPLETE)
                && datacenter.equalsIgnoreCase(catalog.localNode().datacenter()));
    boolean isSrvName =
        labels.size() == 2 && labels.stream().allMatch(each -> each.startsWith("_"));
    PreparedQuery query =
        queries
            .get()
            .resolve(isSrvName ? labels.getFirst().substring(1) : String.join(".", labels));
    if (query == null) {
      return Answer.NO_SUCH_NAME;
    }
    QueryDefinition definition = query.definition();
    var lookup =
        new Lookup(
            catalog,
            definition.service().nodeMeta().isEmpty()
                && definition.service().ignoredChecks().isEmpty());
    Answer found =
        services.lookup(
            definition.service().service(),
            type,
            lookup,
            served ->
                records.ofInstances(
                    isLocal
                        ? query.execute(catalog, lookup, _ -> true)
                        : query.executeIn(catalog, Objects.requireNonNull(datacenter)),
                    served));
    if (!lookup.isCertain()) {
      return found;
    }
    Duration ttl = definition.ttl().isEmpty() ? null : GoDuration.parse(definition.ttl());
    return new Answer.Timed(
        found,
        ttl == null ? ttlSeconds : Math.clamp(ttl.toSeconds(), 0, Integer.MAX_VALUE),
        PreparedQuery.isThisNode(definition.service().near(), catalog),
        null);
  }

  private Answer ofNode(String name, @Nullable String requested, int type) {
    String datacenter = requested == null ? catalog.localNode().datacenter() : requested;
    NodeView view = catalog.node(name);
    if (view == null || !view.node().datacenter().equalsIgnoreCase(datacenter)) {
      return ofAllNodes(() -> nodeParents().contains(name) ? Answer.NO_DATA : Answer.NO_SUCH_NAME);
    }
    return type == Type.TXT
        ? ofAllNodes(() -> CatalogRecords.metadataOf(view.node()))
        : CatalogRecords.ofHost(CatalogRecords.ip(view, type), view.node().address(), type);
  }

  /// For what the summaries of another region do not say about its nodes.
  private Answer ofAllNodes(Supplier<Answer> reader) {
    var lookup = new Lookup(catalog, false);
    return Answer.of(lookup.read(catalog, Coverage.EVERYTHING, reader), lookup);
  }

  private Set<String> nodeParents() {
    long index = catalog.index(Topic.Listing.NODES);
    if (index != nodeParentsIndex) {
      nodeParents = new HashSet<>();
      for (NodeView node : catalog.nodes()) {
        nodeParents.addAll(Names.parents(node.name().toLowerCase(Locale.ROOT)));
      }
      nodeParentsIndex = index;
    }
    return nodeParents;
  }

  private static Answer ofAddress(String hex, int type) {
    try {
      return CatalogRecords.ofHost(
          InetAddress.getByAddress(HexFormat.of().parseHex(hex)), hex, type);
    } catch (IllegalArgumentException | UnknownHostException _) {
      return Answer.NO_SUCH_NAME;
    }
  }
}
