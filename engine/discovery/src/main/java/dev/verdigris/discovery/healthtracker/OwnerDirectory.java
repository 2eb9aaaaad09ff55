package dev.verdigris.discovery.healthtracker;

import dev.verdigris.discovery.catalog.CatalogEditor;
import dev.verdigris.discovery.environment.Environment;
import dev.verdigris.discovery.hosts.HostView;
import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.Node;
import dev.verdigris.discovery.model.Service;
import dev.verdigris.discovery.model.Status;
import dev.verdigris.discovery.tables.CatalogRows;
import dev.verdigris.healthprotocol.HealthEntry;
import dev.verdigris.healthprotocol.HealthPacket;
import dev.verdigris.healthprotocol.InstanceDirectory;
import dev.verdigris.healthprotocol.ProbePlan;
import dev.verdigris.model.ActorId;
import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Relates the catalog, which knows nodes by name, to the health protocol, which knows actors. It
/// reads the edit in progress, so the protocol judges a new row before any client sees it.
final class OwnerDirectory implements InstanceDirectory {
  /// At this limit, the least recently used tests are parsed again when they are needed.
  private static final int CACHED_TESTS_MAX = 64;

  private record InstanceKey(ActorId owner, String instance) {}

  private record CachedTests(List<Check> checks, PeerTests tests) {}

  private final Supplier<CatalogEditor> editor;
  private final Environment environment;
  private final HostView hosts;
  private final Map<String, ActorId> owners = new HashMap<>();

  /// An actor has a second name only while it is being renamed, or if a user forges a row.
  private final Map<ActorId, List<String>> names = new HashMap<>();

  /// A port is tested up to eight times per second, and each test needs the parsed checks.
  private final LinkedHashMap<InstanceKey, CachedTests> cachedTests = new LinkedHashMap<>();

  OwnerDirectory(Supplier<CatalogEditor> editor, Environment environment, HostView hosts) {
    this.hosts = hosts;
    this.environment = environment;
    this.editor = editor;
  }

  /// @return the previous owner
  @Nullable ActorId setOwner(String name, @Nullable ActorId owner) {
    ActorId before = owner == null ? owners.remove(name) : owners.put(name, owner);
    if (before != null && !before.equals(owner)) {
      changeNames(before, all -> all.remove(name));
    }
    if (owner != null && !owner.equals(before)) {
      changeNames(owner, all -> all.add(name));
    }
    return before;
  }

  /// Stores an immutable list, which takes a third of the heap of an [ArrayList] with one name.
  private void changeNames(ActorId owner, Consumer<List<String>> change) {
    var all = new ArrayList<>(namesOf(owner));
    change.accept(all);
    names.compute(owner, (_, _) -> all.isEmpty() ? null : List.copyOf(all));
  }

  @Nullable ActorId ownerOf(String name) {
    return owners.get(name);
  }

  Set<ActorId> owners() {
    return names.keySet();
  }

  List<String> namesOf(ActorId owner) {
    return names.getOrDefault(owner, List.of());
  }

  /// Returns the name of an actor's node, or else its ID, under which the catalog has nothing.
  String nameOf(ActorId owner) {
    List<String> all = names.get(owner);
    return all == null ? owner.toUuidString() : all.getFirst();
  }

  /// Returns how peers test an instance, or null if it does not exist.
  @Nullable PeerTests testsOf(ActorId owner, String instance) {
    Service service = serviceOf(owner, instance);
    String address = service == null ? null : addressOf(owner, service);
    if (service == null || address == null) {
      return null;
    }
    boolean isByPort = "port".equals(service.meta().get(Service.KEEP_UNSUPERVISED_KEY));
    if (editor.get().isFromSql(nameOf(owner), instance)) {
      return isByPort
          ? PeerTests.of(service, address, List.of())
          : PeerTests.ofRow(service, address);
    }
    List<Check> checks = isByPort ? List.of() : editor.get().checksOf(nameOf(owner), instance);
    var key = new InstanceKey(owner, instance);
    CachedTests cached = cachedTests.get(key);
    if (cached == null
        || !cached.checks.equals(checks)
        || !cached.tests.service().equals(service)
        || !cached.tests.address().equals(address)) {
      cached = new CachedTests(List.copyOf(checks), PeerTests.of(service, address, checks));
    }
    cachedTests.putLast(key, cached);
    if (cachedTests.size() > CACHED_TESTS_MAX) {
      cachedTests.pollFirstEntry();
    }
    return cached.tests;
  }

  private @Nullable Service serviceOf(ActorId owner, String instance) {
    return editor.get().serviceOf(nameOf(owner), instance);
  }

  private @Nullable String addressOf(ActorId owner, Service service) {
    Node node = editor.get().node(nameOf(owner));
    return node == null ? null : service.address().isEmpty() ? node.address() : service.address();
  }

  @Override
  public boolean isOwner(ActorId actor) {
    return names.containsKey(actor);
  }

  @Override
  public boolean isHost(ActorId actor) {
    return isOwner(actor) || hosts.isListed(actor);
  }

  @Override
  public Set<String> instancesOf(ActorId owner) {
    return isOwner(owner) ? withHost(editor.get().instanceIdsOf(nameOf(owner))) : Set.of(HOST);
  }

  /// Returns a view, because the protocol asks for the instances of an owner many times per second.
  private static Set<String> withHost(Set<String> ids) {
    return new AbstractSet<>() {
      @Override
      public boolean contains(Object id) {
        return HOST.equals(id) || ids.contains(id);
      }

      @Override
      public Iterator<String> iterator() {
        return Stream.concat(Stream.of(HOST), ids.stream()).iterator();
      }

      @Override
      public int size() {
        return 1 + ids.size();
      }
    };
  }

  @Override
  public boolean followsHost(ActorId owner, String instance) {
    return instance.equals(HOST) || editor.get().isFromSql(nameOf(owner), instance);
  }

  @Override
  public List<HealthPacket.Listed> listedOf(ActorId owner) {
    return editor.get().registeredServicesOf(nameOf(owner)).stream()
        .map(each -> new HealthPacket.Listed(each.id(), each.endpointHash()))
        .toList();
  }

  @Override
  public boolean isUnableToApply() {
    return environment.isUnableToApply();
  }

  @Override
  public boolean isCaughtUp() {
    return environment.isCaughtUp();
  }

  @Override
  public Set<String> remotelyProbed(ActorId owner) {
    return isOwner(owner) ? editor.get().remotelyProbed(nameOf(owner)) : Set.of();
  }

  /// A host is judged even while its node's checks fail, so that its state is known when they pass.
  @Override
  public boolean isPassing(ActorId owner, String instance) {
    return instancesOf(owner).contains(instance)
        && (instance.equals(HOST)
            || editor.get().reportedStatus(nameOf(owner), instance) != Status.CRITICAL);
  }

  @Override
  public boolean isTargetOf(HealthEntry.DeregistrationRequest request) {
    Service service = editor.get().servicesOf(nameOf(request.owner())).get(request.instance());
    return service != null && CatalogRows.fingerprint(service) == request.seenHash();
  }

  @Override
  public boolean mayOutliveOwner(ActorId owner, String instance) {
    Service service = serviceOf(owner, instance);
    return instance.equals(HOST) || (service != null && service.mayOutliveOwner());
  }

  @Override
  public boolean isProbeable(ActorId owner, String instance, boolean isOwnerOnLoopback) {
    if (instance.equals(HOST)) {
      return true;
    }
    Service service = serviceOf(owner, instance);
    String address = service == null ? null : addressOf(owner, service);
    return service != null
        && address != null
        && environment.probes().mayProbe(address, isOwnerOnLoopback)
        && (service.port() != 0
            || !Objects.requireNonNull(testsOf(owner, instance)).ports().isEmpty());
  }

  @Override
  public ProbePlan planOf(ActorId owner, String instance) {
    PeerTests tests = testsOf(owner, instance);
    return tests == null ? new ProbePlan(0, List.of(), instance.equals(HOST)) : tests.plan();
  }
}
