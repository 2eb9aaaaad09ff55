package dev.verdigris.discovery.registry;

import dev.verdigris.discovery.definition.CheckDefinition;
import dev.verdigris.discovery.definition.Definitions;
import dev.verdigris.discovery.definition.InvalidDefinitionException;
import dev.verdigris.discovery.definition.Probe;
import dev.verdigris.discovery.definition.ServiceDefinition;
import dev.verdigris.discovery.environment.Environment;
import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.Service;
import dev.verdigris.discovery.model.Status;
import dev.verdigris.discovery.registry.RegistrationFile.Entry;
import dev.verdigris.discovery.registry.RegistrationFile.Kind;
import dev.verdigris.discovery.registry.RegistryException.Reason;
import dev.verdigris.discovery.tables.CatalogKey;
import dev.verdigris.discovery.tables.CheckRow;
import dev.verdigris.discovery.tables.Origin;
import dev.verdigris.discovery.tables.ServiceRow;
import dev.verdigris.healthprotocol.HealthEntry;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The instances and checks of this node: the state that its rows must show. Each change is
/// validated, then stored in the [RegistrationFile], and then applied, so a rejected one changes
/// nothing. Confined to the registry's thread.
final class Registrations implements AutoCloseable {
  private static final System.Logger LOG = Environment.logger(Registrations.class);

  /// The flag that the file is complete, so that nothing must be restored from the rows.
  private static final String COMPLETE = "complete";

  /// @param registeredAtMillis the hybrid time at which a client last registered the instance; 0
  ///     if unknown
  record Registered(ServiceRow row, long registeredAtMillis) {}

  private final String node;
  private final RegistrationFile file;
  private final CheckMonitor monitor;
  private final MirroredState mirror;
  private final LongSupplier hybridMillis;
  private final RegistryCounters counters;
  private final Consumer<CatalogKey> onChange;
  private final Map<String, Registered> services = new ConcurrentHashMap<>();

  private final Map<String, CheckMonitor.Running> checks = new ConcurrentHashMap<>();
  private final Map<String, List<String>> checkIdsByService = new HashMap<>();

  /// The instances whose definition has new tags, which replace overridden ones.
  private final Set<String> retagged = new HashSet<>();

  private RegistrySettings settings;
  private boolean isComplete;
  private boolean isAnnouncing;

  /// The states from before a restart, by check ID. Needed only until the first publication.
  private Map<String, Check> earlierStates = Map.of();

  private Map<String, String> earlierHeartbeats = Map.of();

  /// @param onChange receives the key of each row that must be written or deleted
  Registrations(
      String node,
      RegistrationFile file,
      CheckMonitor monitor,
      MirroredState mirror,
      LongSupplier hybridMillis,
      RegistrySettings settings,
      RegistryCounters counters,
      Consumer<CatalogKey> onChange) {
    this.node = node;
    this.file = file;
    this.settings = settings;
    this.counters = counters;
    this.onChange = onChange;
    this.monitor = monitor;
    this.mirror = mirror;
    this.hybridMillis = hybridMillis;
  }

  /// Starts what the file stores.
  ///
  /// @param rows this node's checks in the database, whose states they resume
  void load(List<CheckRow> rows) throws InvalidDefinitionException {
    isComplete = file.read(Kind.FLAG).containsKey(COMPLETE);
    earlierHeartbeats = file.read(Kind.HEARTBEAT);
    resumeFrom(rows);
    apply(StoredRegistrations.read(file), 0);
    file.read(Kind.REGISTERED_AT)
        .forEach((id, at) ->
            services.computeIfPresent(
                id, (_, each) -> new Registered(each.row(), Long.parseLong(at))));
  }

  private void resumeFrom(List<CheckRow> rows) {
    earlierStates = new HashMap<>();
    rows.forEach(row -> earlierStates.put(row.check().id(), row.check()));
  }

  void reconfigure(RegistrySettings next) {
    settings = next;
  }

  @Nullable Registered service(String id) {
    return services.get(id);
  }

  /// See [Registry#serviceOfInstance]. Thread-safe.
  @Nullable String serviceOfInstance(String id) {
    Registered instance = services.get(id);
    return instance == null ? null : instance.row().service().name();
  }

  /// See [Registry#instanceOfCheck]. Thread-safe.
  @Nullable String instanceOfCheck(String id) {
    CheckMonitor.Running check = checks.get(id);
    return check == null ? null : check.definition.serviceId();
  }

  /// Replaces the object of a registered instance with an equal one.
  void replaceIfEqual(Service service) {
    Registered current = services.get(service.id());
    if (current != null && current.row().service().equals(service)) {
      services.put(
          service.id(),
          new Registered(
              new ServiceRow(service, current.row().origin()), current.registeredAtMillis()));
    }
  }

  @Nullable CheckRow checkRow(String id) {
    CheckMonitor.Running check = checks.get(id);
    return check == null
        ? null
        : new CheckRow(
            check.state.toCheck(check.definition),
            check.source.origin(),
            StoredRegistrations.replicatedDefinition(check.definition));
  }

  /// Returns the instances and checks that do not come from files, without maintenances.
  Definitions registeredByClients() {
    return new Definitions(
        services.values().stream()
            .filter(each -> each.row().origin() == Origin.API)
            .map(each -> new ServiceDefinition(each.row().service(), List.of()))
            .toList(),
        checks.values().stream()
            .filter(each -> each.source != Source.FILE)
            .map(each -> each.definition)
            .filter(each -> !(each.probe() instanceof Probe.Maintenance))
            .toList());
  }

  /// Returns whether the definition of an instance has had new tags since the last call.
  boolean takeRetagged(String id) {
    return retagged.remove(id);
  }

  Stream<CatalogKey> keys() {
    return Stream.concat(
        services.keySet().stream().map(id -> CatalogKey.ofService(node, id)),
        checks.keySet().stream().map(id -> CatalogKey.ofCheck(node, id)));
  }

  /// Registers what a client has sent.
  void register(Definitions definitions, boolean replaceChecks) throws RegistryException {
    Change change = new Change().add(definitions, Source.API);
    for (String id : change.services.keySet()) {
      requireNotFromFile(id);
      for (String checkId : checksOf(id)) {
        CheckMonitor.Running check = running(checkId);
        // Maintenance is the operator's decision, which a redeployment must not undo.
        if (replaceChecks
            && !change.checks.containsKey(checkId)
            && !(check.definition.probe() instanceof Probe.Maintenance)) {
          change.removedChecks.add(checkId);
        }
      }
    }
    for (Change.NewCheck each : change.checks.values()) {
      CheckDefinition check = each.definition();
      if (check.probe() instanceof Probe.Script) {
        throw new RegistryException(
            Reason.INVALID, "check " + check.id() + " runs a program, which only a file may do");
      }
      if (!check.serviceId().isEmpty() && !change.services.containsKey(check.serviceId())) {
        requireService(check.serviceId());
      }
      requireReplaceable(check);
    }
    continueMirrored(change);
    requireCapacity(change);
    commit(change, hybridMillis.getAsLong());
  }

  /// Gives new checks the status that they have in Consul, and new instances their maintenance.
  private void continueMirrored(Change change) {
    for (Check mirrored : mirror.checksContinuedBy(change).values()) {
      String instance = mirrored.serviceId();
      if (!mirrored.isMaintenance()) {
        change.initialStatuses.put(mirrored.id(), mirrored.status());
      } else if (!instance.isEmpty()
          && !services.containsKey(instance)
          && !checks.containsKey(mirrored.id())) {
        change.add(
            StoredRegistrations.maintenance(instance, "Maintenance mode was enabled in Consul"),
            Source.API);
      }
    }
  }

  private void requireReplaceable(CheckDefinition check) throws RegistryException {
    CheckMonitor.Running existing = checks.get(check.id());
    if (existing != null && existing.source == Source.FILE) {
      throw definedInFile("check " + check.id());
    }
    if (existing != null && !existing.definition.serviceId().equals(check.serviceId())) {
      String owner = existing.definition.serviceId();
      throw new RegistryException(
          Reason.INVALID,
          "check %s already belongs to %s; choose another ID"
              .formatted(check.id(), owner.isEmpty() ? "the node" : "service " + owner));
    }
  }

  void deregister(String id) throws RegistryException {
    requireService(id);
    requireNotFromFile(id);
    remove(id);
  }

  /// Removes an instance and its checks, wherever it was defined.
  void remove(String id) {
    var change = new Change();
    change.removedServices.add(id);
    change.removedChecks.addAll(checksOf(id));
    commit(change, 0);
  }

  void deregisterCheck(String id) throws RegistryException {
    if (requireCheck(id).source == Source.FILE) {
      throw definedInFile("check " + id);
    }
    var change = new Change();
    change.removedChecks.add(id);
    commit(change, 0);
  }

  /// Stores the last reports of TTL checks, by ID, for the next start.
  void storeHeartbeats(Map<String, CheckMonitor.Heartbeat> heartbeats) {
    var entries = new ArrayList<Entry>();
    heartbeats.forEach((id, each) -> {
      if (checks.containsKey(id)) {
        entries.add(new Entry(Kind.HEARTBEAT, id, each.format()));
      }
    });
    file.write(entries);
  }

  /// @param serviceId empty for the node
  void setMaintenance(String serviceId, boolean enable, String reason) throws RegistryException {
    if (!serviceId.isEmpty()) {
      requireService(serviceId);
    }
    CheckDefinition check = StoredRegistrations.maintenance(serviceId, reason);
    var change = new Change();
    if (enable) {
      change.add(check, Source.API);
    } else if (checks.containsKey(check.id())) {
      change.removedChecks.add(check.id());
    }
    commit(change, 0);
  }

  /// Replaces everything that comes from files. A file takes over the IDs that it defines.
  ///
  /// @param areAllValid false if a file could not be read. What clients have attached to the
  ///     instances of that file, such as a maintenance, is then kept
  void replaceFiles(Definitions definitions, boolean areAllValid) throws RegistryException {
    Change change = new Change().add(definitions, Source.FILE);
    services.forEach((id, each) -> {
      if (each.row().origin() == Origin.FILE && !change.services.containsKey(id)) {
        change.removedServices.add(id);
      }
    });
    checks.forEach((id, each) -> {
      String serviceId = each.definition.serviceId();
      boolean isOrphan =
          !serviceId.isEmpty()
              && !change.services.containsKey(serviceId)
              && (!services.containsKey(serviceId) || change.removedServices.contains(serviceId));
      if (!change.checks.containsKey(id)
          && (each.source == Source.FILE || (isOrphan && areAllValid))) {
        change.removedChecks.add(id);
      }
    });
    continueMirrored(change);
    requireCapacity(change);
    commit(change, 0);
  }

  /// Returns whether the file is new, so that the replicated rows may hold registrations it lacks.
  boolean needsRestore() {
    return !isComplete;
  }

  /// Takes over the rows that clients had registered with a node of this name. Whatever has been
  /// registered here in the meantime takes precedence.
  void restore(List<ServiceRow> serviceRows, List<CheckRow> checkRows) {
    var change = new Change();
    for (ServiceRow row : serviceRows) {
      Service service =
          row.origin() == Origin.API && !services.containsKey(row.service().id())
              ? StoredRegistrations.restore(row)
              : null;
      if (service != null && services.size() + change.services.size() < settings.servicesMax()) {
        change.services.put(service.id(), new ServiceRow(service, Origin.API));
      }
    }
    for (CheckRow row : checkRows) {
      String serviceId = row.check().serviceId();
      Registered current = services.get(serviceId);
      boolean isAttached =
          serviceId.isEmpty()
              || change.services.containsKey(serviceId)
              || (current != null
                  && (current.row().origin() == Origin.FILE || row.check().isMaintenance()));
      CheckDefinition check =
          row.origin() == Origin.API && isAttached && !checks.containsKey(row.check().id())
              ? StoredRegistrations.restore(row)
              : null;
      if (check != null) {
        change.add(check, Source.RESTORED);
      }
    }
    resumeFrom(checkRows);
    commit(change, 0);
    if (!change.services.isEmpty() || !change.checks.isEmpty()) {
      LOG.log(
          Level.INFO,
          "restored registrations from the cluster services={0} checks={1}",
          Integer.toString(change.services.size()),
          Integer.toString(change.checks.size()));
    }
  }

  void markComplete() {
    if (!isComplete) {
      file.write(List.of(new Entry(Kind.FLAG, COMPLETE, "")));
      isComplete = true;
    }
  }

  /// Announces each registration, now and from now on, and the rows that have none. A peer may have
  /// older rows than this node, or an announcement of the previous run that no longer holds.
  ///
  /// @param rows this node's instances in the database
  void startAnnouncing(List<ServiceRow> rows) {
    isAnnouncing = true;
    services.forEach((id, each) -> monitor.announceRegistration(id, each.row().service(), false));
    for (ServiceRow row : rows) {
      String id = row.service().id();
      if (!services.containsKey(id)
          && (isComplete || row.origin() != Origin.API)
          && HealthEntry.canCarry(id)) {
        monitor.announceRegistration(id, null, false);
      }
    }
    earlierStates.values().stream()
        .filter(row -> isComplete && row.isMaintenance() && !checks.containsKey(row.id()))
        .sorted(Comparator.comparing(Check::id))
        .forEach(monitor::announceEndOfMaintenance);
  }

  /// From now on, a new check starts with its initial status.
  void forgetEarlierStates() {
    earlierStates = Map.of();
    earlierHeartbeats = Map.of();
  }

  /// Removes the instance of a check that has been critical for its `DeregisterCriticalServiceAfter`,
  /// unless the check has been replaced or has recovered meanwhile.
  void removeIfStillCritical(CheckMonitor.Running running) {
    CheckDefinition check = running.definition;
    if (checks.get(check.id()) != running || running.state.status() != Status.CRITICAL) {
      return;
    }
    remove(check.serviceId());
    LOG.log(
        Level.WARNING,
        "deregistering a service that has been critical for too long service={0} check={1}",
        check.serviceId(),
        check.id());
  }

  private void commit(Change change, long registeredAtMillis) {
    var entries = new ArrayList<Entry>();
    for (String id : change.removedServices) {
      entries.add(new Entry(Kind.SERVICE, id, null));
      entries.add(new Entry(Kind.REGISTERED_AT, id, null));
    }
    for (String id : change.removedChecks) {
      entries.add(StoredRegistrations.entry(running(id).definition, running(id).source, false));
      entries.add(new Entry(Kind.HEARTBEAT, id, null));
    }
    change.services.forEach((id, row) -> {
      if (registeredAtMillis != 0) {
        entries.add(new Entry(Kind.REGISTERED_AT, id, Long.toString(registeredAtMillis)));
      }
      Registered existing = services.get(id);
      if (existing == null ? row.origin() == Origin.API : !existing.row().equals(row)) {
        entries.add(
            row.origin() == Origin.API
                ? StoredRegistrations.entry(row.service())
                : new Entry(Kind.SERVICE, id, null));
      }
    });
    change.checks.forEach((id, check) -> {
      CheckMonitor.Running existing = checks.get(id);
      if (existing != null && !isSame(existing, check)) {
        entries.add(StoredRegistrations.entry(existing.definition, existing.source, false));
      }
      if (check.source() != Source.FILE && (existing == null || !isSame(existing, check))) {
        entries.add(StoredRegistrations.entry(check.definition(), check.source(), true));
      }
    });
    file.write(entries);
    apply(change, registeredAtMillis);
  }

  private static boolean isSame(CheckMonitor.Running existing, Change.NewCheck check) {
    return existing.source == check.source() && existing.definition.equals(check.definition());
  }

  private void apply(Change change, long registeredAtMillis) {
    // An announcement would hide such an instance until the mirrored row has replaced its own.
    var returnedToConsul = new HashSet<String>();
    for (String id : change.removedServices) {
      services.remove(id);
      retagged.remove(id);
      if (mirror.service(id) == null) {
        monitor.announceRegistration(id, null, false);
      } else {
        returnedToConsul.add(id);
        monitor.forgetRegistration(id);
      }
      onChange.accept(CatalogKey.ofService(node, id));
    }
    for (String id : change.removedChecks) {
      CheckMonitor.Running check = removeCheck(id);
      if (returnedToConsul.contains(check.definition.serviceId())) {
        monitor.stopSilently(check);
      } else {
        monitor.stop(check, change.removedServices.contains(check.definition.serviceId()));
      }
    }
    var moved = new LinkedHashSet<String>();
    change.services.forEach((id, row) -> {
      Registered before = services.put(id, new Registered(row, registeredAtMillis));
      if (before != null && before.row().service().endpointHash() != row.service().endpointHash()) {
        moved.add(id);
      }
      if (before != null
          && row.service().extras().enableTagOverride()
          && !before.row().service().tags().equals(row.service().tags())) {
        retagged.add(id);
      }
      if (isAnnouncing && (before == null || moved.contains(id))) {
        monitor.announceRegistration(id, row.service(), before != null);
      }
      onChange.accept(CatalogKey.ofService(node, id));
    });
    moved.forEach(id -> restartProbes(id, change));
    change.checks.forEach((id, check) ->
        startCheck(
            check, change.initialStatuses.getOrDefault(id, check.definition().initialStatus())));
    counters.services = services.size();
    counters.checks = checks.size();
  }

  /// The results of an instance's probes were those of its previous endpoint. A TTL check keeps its
  /// status, as in Consul, because the application reports it and may not do so soon.
  private void restartProbes(String serviceId, Change change) {
    for (String id : checksOf(serviceId)) {
      CheckMonitor.Running before = running(id);
      Change.NewCheck next =
          change.checks.getOrDefault(id, new Change.NewCheck(before.definition, before.source));
      if (next.definition().probe() instanceof Probe.Periodic
          && next.definition().serviceId().equals(serviceId)) {
        checks.put(id, monitor.restart(before, next.definition(), next.source()));
        onChange.accept(CatalogKey.ofCheck(node, id));
      }
    }
  }

  private void startCheck(Change.NewCheck check, Status initialStatus) {
    CheckDefinition definition = check.definition();
    String id = definition.id();
    CheckMonitor.Running existing = checks.get(id);
    if (existing != null && isSame(existing, check)) {
      return;
    }
    Check earlier = earlierStates.get(id);
    CheckMonitor.Running running =
        existing != null
            ? monitor.replace(removeCheck(id), definition, check.source())
            : monitor.start(
                definition,
                check.source(),
                initialStatus,
                earlier != null && earlier.type().equals(definition.probe().type())
                    ? earlier
                    : null,
                CheckMonitor.Heartbeat.parse(earlierHeartbeats.get(id)));
    checks.put(id, running);
    var ids = new ArrayList<>(checksOf(definition.serviceId()));
    ids.add(id);
    checkIdsByService.put(definition.serviceId(), List.copyOf(ids));
    onChange.accept(CatalogKey.ofCheck(node, id));
  }

  private CheckMonitor.Running removeCheck(String id) {
    CheckMonitor.Running check = running(id);
    checks.remove(id);
    checkIdsByService.computeIfPresent(
        check.definition.serviceId(),
        (_, ids) ->
            ids.size() == 1 ? null : ids.stream().filter(each -> !each.equals(id)).toList());
    onChange.accept(CatalogKey.ofCheck(node, id));
    return check;
  }

  private List<String> checksOf(String serviceId) {
    return checkIdsByService.getOrDefault(serviceId, List.of());
  }

  private CheckMonitor.Running running(String id) {
    return Objects.requireNonNull(checks.get(id));
  }

  private void requireCapacity(Change change) throws RegistryException {
    requireCapacity(
        services.keySet(),
        change.services.keySet(),
        change.removedServices,
        settings.servicesMax(),
        "services");
    requireCapacity(
        checks.keySet(),
        change.checks.keySet(),
        change.removedChecks,
        settings.checksMax(),
        "checks");
  }

  private static void requireCapacity(
      Set<String> existing, Set<String> added, Set<String> removed, int limit, String kind)
      throws RegistryException {
    long growth = added.stream().filter(id -> !existing.contains(id)).count() - removed.size();
    if (growth > 0 && existing.size() + growth > limit) {
      throw new RegistryException(
          Reason.LIMIT,
          "this node would have %d %s, but the limit is %d; raise discovery.max_%s"
              .formatted(existing.size() + growth, kind, limit, kind));
    }
  }

  private void requireService(String id) throws RegistryException {
    if (!services.containsKey(id)) {
      throw new RegistryException(
          Reason.NOT_FOUND,
          "node %s has no service with the ID %s; if it is on another node, send the request to that node"
              .formatted(node, id));
    }
  }

  private CheckMonitor.Running requireCheck(String id) throws RegistryException {
    CheckMonitor.Running check = checks.get(id);
    if (check == null) {
      throw unknownCheck(node, id);
    }
    return check;
  }

  static RegistryException unknownCheck(String node, String id) {
    return new RegistryException(
        Reason.NOT_FOUND, "node " + node + " has no check with the ID " + id);
  }

  private void requireNotFromFile(String id) throws RegistryException {
    Registered existing = services.get(id);
    if (existing != null && existing.row().origin() == Origin.FILE) {
      throw definedInFile("service " + id);
    }
  }

  private RegistryException definedInFile(String subject) {
    return definedInFile(subject, node);
  }

  static RegistryException definedInFile(String subject, String node) {
    return new RegistryException(
        Reason.INVALID,
        "%s is defined in the configuration or a definition file of node %s; change it there"
            .formatted(subject, node));
  }

  @Override
  public void close() {
    file.close();
  }
}
