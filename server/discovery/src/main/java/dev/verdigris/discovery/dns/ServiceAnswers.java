package dev.verdigris.discovery.dns;

import dev.verdigris.discovery.catalog.Catalog;
import dev.verdigris.discovery.catalog.Lookup;
import dev.verdigris.discovery.catalog.Ranking;
import dev.verdigris.discovery.catalog.ServiceView;
import dev.verdigris.discovery.catalog.Topic;
import dev.verdigris.discovery.model.Instance;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.xbill.DNS.ExtendedErrorCodeOption;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Type;

/// Answers queries for services. The records of a large service are cached until it changes, so
/// that a query does not take time in proportion to its size. Not thread-safe.
final class ServiceAnswers {
  /// The records of a service up to this size are built for each query.
  static final int UNCACHED_INSTANCES_MAX = 16;

  /// The same for SRV records, whose target names are slower to build.
  private static final int UNCACHED_SRV_INSTANCES_MAX = 4;

  /// Beyond this many cached records and tags, the least recently used services are evicted.
  static final int CACHE_WEIGHT_MAX = 100_000;

  private record Selection(@Nullable String datacenter, @Nullable String tag, int type) {
    boolean matches(Instance instance) {
      return tag == null || instance.service().hasTag(tag);
    }
  }

  /// What has been derived from one version of a service.
  private static final class Cached {
    private final long index;
    private final Map<Selection, Answer> answers = new HashMap<>();
    private @Nullable Set<String> tagSuffixes;
    private int weight = 1;

    private Cached(long index) {
      this.index = index;
    }
  }

  private final Catalog catalog;
  private final CatalogRecords records;
  private final boolean onlyPassing;
  private final SequencedMap<String, Cached> cache = new LinkedHashMap<>(16, 0.75f, true);
  private int weight;

  ServiceAnswers(Catalog catalog, CatalogRecords records, boolean onlyPassing) {
    this.catalog = catalog;
    this.records = records;
    this.onlyPassing = onlyPassing;
  }

  /// @param name the service, in lowercase
  /// @param tag in lowercase; null for all instances
  /// @param datacenter null for the local one, with failover to other regions
  Answer lookup(String name, @Nullable String tag, @Nullable String datacenter, int type) {
    var lookup = new Lookup(catalog, true);
    return lookup(
        name, type, lookup, served -> select(lookup, name, new Selection(datacenter, tag, served)));
  }

  /// @param select returns what the service has of a type that [CatalogRecords#ofInstances] accepts
  Answer lookup(String name, int type, Lookup lookup, IntFunction<Answer> select) {
    boolean isServed =
        switch (type) {
          case Type.A, Type.AAAA, Type.SRV, Type.ANY, Type.CNAME -> true;
          default -> false;
        };
    var topic = new Topic.OfService(name);
    boolean wasComplete = catalog.isComplete(topic);
    Answer answer = lookup.read(catalog, name, () -> select.apply(isServed ? type : Type.ANY));
    if (!wasComplete || !catalog.isComplete(topic)) {
      return new Answer.Failure(
          Rcode.SERVFAIL, ExtendedErrorCodeOption.OTHER, catalog.incompleteReason());
    }
    return Answer.of(
        isServed || answer instanceof Answer.NoSuchName ? answer : Answer.NO_DATA, lookup);
  }

  private Answer select(Lookup lookup, String name, Selection selection) {
    ServiceView service = catalog.service(name);
    Cached cached = cache.get(name);
    if (cached != null && cached.index != service.index()) {
      cache.remove(name);
      weight -= cached.weight;
      cached = null;
    }
    int uncachedMax =
        selection.type() == Type.SRV ? UNCACHED_SRV_INSTANCES_MAX : UNCACHED_INSTANCES_MAX;
    if (service.instances().size() <= uncachedMax) {
      return answer(service, selection, instances(lookup, service, selection));
    }
    if (cached == null) {
      cached = new Cached(service.index());
      cache.put(name, cached);
      weight += cached.weight;
    }
    Answer answer = cached.answers.get(selection);
    if (answer != null) {
      return answer;
    }
    // Clients choose the tag, so an unknown one must cost neither a scan nor a cache entry.
    if (selection.tag() != null && !tagSuffixes(cached, service).contains(selection.tag())) {
      return selection.datacenter() != null || service.failover().isNone()
          ? Answer.NO_SUCH_NAME
          : records.ofInstances(instances(lookup, service, selection), selection.type());
    }
    List<Instance> instances = instances(lookup, service, selection);
    answer = answer(service, selection, instances);
    if (lookup.isCertain()) {
      cached.answers.put(selection, answer);
      charge(cached, 1 + instances.size());
    }
    return answer;
  }

  private List<Instance> instances(Lookup lookup, ServiceView service, Selection selection) {
    Predicate<Instance> selector = selection.tag() == null ? null : selection::matches;
    Ranking best =
        selection.datacenter() == null
            ? lookup.rank(service, onlyPassing, selector)
            : Ranking.of(service, selection.datacenter(), onlyPassing, selector, List::of);
    return best.instances();
  }

  private Answer answer(ServiceView service, Selection selection, List<Instance> instances) {
    if (instances.isEmpty() && selection.tag() != null) {
      // If the tag is v1.2, then 2.web.service.consul has a name below it.
      String suffix = "." + selection.tag();
      for (Instance each : service.instances()) {
        if (each.service().tags().stream().anyMatch(tag -> lowercase(tag).endsWith(suffix))) {
          return Answer.NO_DATA;
        }
      }
    }
    return records.ofInstances(instances, selection.type());
  }

  private Set<String> tagSuffixes(Cached cached, ServiceView service) {
    Set<String> suffixes = cached.tagSuffixes;
    if (suffixes == null) {
      suffixes = new HashSet<>();
      for (String tag : service.tags()) {
        suffixes.add(lowercase(tag));
        suffixes.addAll(Names.parents(lowercase(tag)));
      }
      cached.tagSuffixes = suffixes;
      charge(cached, suffixes.size());
    }
    return suffixes;
  }

  /// Adds to the weight of the most recently used service, which is never evicted.
  private void charge(Cached cached, int added) {
    cached.weight += added;
    weight += added;
    while (weight > CACHE_WEIGHT_MAX && cache.size() > 1) {
      weight -= cache.pollFirstEntry().getValue().weight;
    }
  }

  private static String lowercase(String text) {
    return text.toLowerCase(Locale.ROOT);
  }
}
