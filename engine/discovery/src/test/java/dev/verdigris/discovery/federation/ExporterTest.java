package dev.verdigris.discovery.federation;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.discovery.catalog.MemoryCatalog;
import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.Node;
import dev.verdigris.discovery.model.Service;
import dev.verdigris.discovery.model.Status;
import dev.verdigris.healthprotocol.OwnerStatus;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ExporterTest {
  private static final List<String> IDS = IntStream.range(0, 100).mapToObj(i -> "w" + i).toList();

  private final MemoryCatalog catalog =
      new MemoryCatalog(
          Node.of("a", "10.0.0.1"), System::currentTimeMillis, Throwable::printStackTrace);
  private final MemoryStore store = new MemoryStore();
  private final Exporter exporter =
      new Exporter(catalog, new ExportSelection(List.of("web", "db*"), 5));

  @BeforeEach
  void register() {
    catalog.edit(edit -> edit.putNode(catalog.localNode()));
    IDS.forEach(id -> register(Service.of(id, "web", "", 80)));
    assertThat(update()).containsExactly("", "web");
  }

  private void register(Service service) {
    catalog.edit(edit -> edit.putService("a", service));
  }

  private void deregister(String id) {
    catalog.edit(edit -> edit.removeService("a", id));
  }

  private void setStatus(String id, Status status) {
    catalog.edit(edit -> edit.putCheck("a", Check.of(id, id, status)));
  }

  private Set<String> update() {
    return store.apply(exporter.update(store, Set.of(), true));
  }

  private List<ExportedInstance> exported(String service) {
    return requireNonNull(
        ExportedInstance.decode(service, store.exportedSummary(service).instances()));
  }

  private List<String> ids() {
    return exported("web").stream().map(each -> each.service().id()).toList();
  }

  /// Gateways of different releases would overwrite each other's choice if this changed.
  @Test
  void choiceIsTheSameInEveryRelease() {
    assertThat(ids()).containsExactly("w6", "w18", "w90", "w24", "w79");
  }

  @Test
  void gatewayThatStartsLaterMakesTheSameChoice() {
    for (Status status : List.of(Status.CRITICAL, Status.WARNING, Status.PASSING)) {
      setStatus(ids().getFirst(), status);
      update();
    }
    var later = new MemoryStore();
    later.apply(
        new Exporter(catalog, new ExportSelection(List.of("web"), 5))
            .update(later, Set.of(), true));

    assertThat(later.exportedSummary("web")).isEqualTo(store.exportedSummary("web"));
  }

  @Test
  void instanceThatIsNotExportedChangesNoRow() {
    for (String id : IDS.stream().filter(each -> !ids().contains(each)).limit(90).toList()) {
      for (Status status : List.of(Status.CRITICAL, Status.WARNING, Status.PASSING)) {
        setStatus(id, status);
        assertThat(update()).isEmpty();
      }
      deregister(id);
      assertThat(update()).isEmpty();
    }
  }

  @Test
  void failureReplacesOnlyTheFailedInstance() {
    List<String> before = ids();
    setStatus(before.getFirst(), Status.CRITICAL);

    assertThat(update()).containsExactly("web");
    assertThat(ids()).hasSize(5).containsAll(before.subList(1, 5)).doesNotContain(before.get(0));
  }

  @Test
  void serviceOnAFailedHostKeepsAnEmptyRow() {
    catalog.edit(edit -> edit.setOwnerStatus("a", OwnerStatus.FAILED));

    assertThat(update()).containsExactly("web");
    assertThat(store.exportedSummary("web").instances()).isEqualTo("[]");
  }

  @Test
  void rareTagIsExported() {
    register(Service.of("canary", "web", "", 80, "canary"));
    setStatus("canary", Status.WARNING);
    update();

    assertThat(ids()).hasSize(5).contains("canary");
  }

  @Test
  void exportsOnlyChosenServicesOfTheOwnDatacenter() {
    register(Service.of("1", "DB-main", "", 80));
    register(Service.of("2", "webmail", "", 80));
    catalog.edit(edit ->
        edit.putNode(new Node("far", "far", "10.9.0.1", "dc2", Map.of(), Map.of()))
            .putService("far", Service.of("3", "db-far", "", 80)));

    assertThat(update()).containsExactly("db-main");
  }

  @Test
  void lastDeregistrationDeletesTheRow() {
    IDS.forEach(this::deregister);

    assertThat(update()).containsExactly("web");
    assertThat(store.exportedSummary("web")).isEqualTo(Summary.ABSENT);
  }

  @Test
  void instanceKeepsItsFieldsUnlessItIsTooLarge() {
    Service small =
        Service.of("1", "db", "fd00::1", 5432, "primary")
            .withMeta(Map.of("version", "2", Service.FAILOVER_KEY, "true"))
            .withWeights(new Service.Weights(7, 7));
    register(small);
    register(Service.of("2", "db", "", 1, "x".repeat(3000), "blue").withMeta(Map.of("k", "v")));
    register(Service.of("3", "db", "/run/db.socket", 0));
    update();

    assertThat(exported("db"))
        .map(ExportedInstance::service)
        .containsExactlyInAnyOrder(
            small,
            Service.of("2", "db", "", 1, "blue").withMeta(Map.of(Service.FAILOVER_KEY, "true")));
  }
}
