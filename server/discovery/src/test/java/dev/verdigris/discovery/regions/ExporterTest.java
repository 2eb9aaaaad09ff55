package dev.verdigris.discovery.regions;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.discovery.catalog.MemoryCatalog;
import dev.verdigris.discovery.model.Check;
import dev.verdigris.discovery.model.Node;
import dev.verdigris.discovery.model.NodeLiveness;
import dev.verdigris.discovery.model.Service;
import dev.verdigris.discovery.model.Status;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ExporterTest {
  private static final RegionsConfig CONFIG = new RegionsConfig(List.of("web", "db*"), 5);
  private static final List<String> IDS = IntStream.range(0, 100).mapToObj(i -> "w" + i).toList();

  private final MemoryCatalog catalog =
      new MemoryCatalog(
          Node.of("a", "10.0.0.1"), System::currentTimeMillis, Throwable::printStackTrace);
  private final Exporter exporter = new Exporter(catalog, CONFIG, 0);
  private long nowNanos;

  @BeforeEach
  void register() {
    catalog.edit(edit -> edit.putNode(catalog.localNode()));
    IDS.forEach(id -> register(Service.of(id, "web", "", 80)));
    assertThat(update()).containsExactly("web");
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
    return exporter.update(nowNanos);
  }

  private List<ExportedInstance> exported(String service) {
    return requireNonNull(ExportedInstance.decode(service, exporter.instances(service)));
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
    var later = new Exporter(catalog, CONFIG, 0);
    later.update(0);

    assertThat(later.instances("web")).isEqualTo(exporter.instances("web"));
  }

  @Test
  void instanceThatIsNotExportedChangesNoRow() {
    for (String id : IDS.stream().filter(each -> !ids().contains(each)).toList()) {
      for (Status status : List.of(Status.CRITICAL, Status.WARNING, Status.PASSING)) {
        setStatus(id, status);
        assertThat(update()).isEmpty();
      }
      deregister(id);
      assertThat(update()).isEmpty();
      assertThat(exporter.batchDelay(nowNanos)).isNull();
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
    catalog.edit(edit -> edit.setLiveness("a", NodeLiveness.FAILED));

    assertThat(update()).containsExactly("web");
    assertThat(exporter.instances("web")).isEqualTo("[]");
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
    catalog.edit(
        edit ->
            edit.putNode(new Node("far", "far", "10.9.0.1", "dc2", Map.of(), Map.of()))
                .putService("far", Service.of("3", "db-far", "", 80)));

    assertThat(update()).containsExactly("db-main");
  }

  @Test
  void deregistrationsOneByOneBecomeOneDeletion() {
    for (String id : IDS) {
      deregister(id);
      nowNanos += 10_000_000;
      assertThat(update()).isEmpty();
    }
    assertThat(exporter.batchDelay(nowNanos)).isEqualTo(Exporter.QUIET_TIME);

    nowNanos += Exporter.QUIET_TIME.toNanos();
    assertThat(update()).containsExactly("web");
    assertThat(exporter.instances("web")).isEmpty();
  }

  @Test
  void failureDoesNotWaitForABatchOfDeregistrations() {
    List<String> before = ids();
    deregister(before.get(0));
    assertThat(update()).isEmpty();

    setStatus(before.get(1), Status.CRITICAL);

    assertThat(update()).containsExactly("web");
    assertThat(ids()).doesNotContain(before.get(0), before.get(1));
  }

  @Test
  void continuousDeregistrationsEndTheBatchAtItsLimit() {
    deregister(ids().getFirst());
    for (int i = 0; update().isEmpty(); i++) {
      deregister(IDS.get(i));
      nowNanos += 100_000_000;
    }

    assertThat(nowNanos).isEqualTo(Exporter.BATCH_TIME_MAX.toNanos());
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
            small, TestRegions.withFailover(Service.of("2", "db", "", 1, "blue")));
  }
}
