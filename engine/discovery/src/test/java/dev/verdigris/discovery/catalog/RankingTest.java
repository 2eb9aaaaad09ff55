package dev.verdigris.discovery.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import dev.verdigris.discovery.catalog.Ranking.Rank;
import dev.verdigris.discovery.model.Instance;
import dev.verdigris.discovery.model.Node;
import dev.verdigris.discovery.model.Service;
import dev.verdigris.discovery.model.Status;
import dev.verdigris.healthprotocol.NodeLiveness;
import dev.verdigris.healthprotocol.OwnerStatus;
import dev.verdigris.healthprotocol.OwnerStatus.Verdict;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RankingTest {
  private final MemoryCatalog catalog =
      new MemoryCatalog(Node.of("a", "10.0.0.1"), () -> 1, Throwable::printStackTrace);

  private Instance add(String node, Service service, NodeLiveness liveness, Verdict verdict) {
    catalog.edit(edit ->
        edit.putNode(Node.of(node, "10.0.0.2"))
            .putService(node, service)
            .setOwnerStatus(node, new OwnerStatus(liveness, Map.of(service.id(), verdict))));
    return Objects.requireNonNull(catalog.instance(node, service.id()));
  }

  @ParameterizedTest
  @CsvSource({
    "true, true, true, CURRENT, own",
    "false, true, true, OTHER_REGION, remote",
    "false, false, true, FAIL_OPEN, own lost",
    "false, false, false, LAST_KNOWN, lost"
  })
  void firstRankWithAnInstanceWins(
      boolean isOwnPassing, boolean failsOver, boolean failsOpen, Rank rank, String ids) {
    Instance remote =
        add(
            "far",
            Service.of("remote", "elsewhere", "", 80),
            NodeLiveness.ALIVE,
            Verdict.SUPERVISED);
    add(
        "a",
        Service.of("own", "web", "", 80).withMeta(Map.of(Service.FAIL_OPEN_KEY, "" + failsOpen)),
        NodeLiveness.ALIVE,
        isOwnPassing ? Verdict.SUPERVISED : Verdict.DROPPED);
    add("b", Service.of("lost", "web", "", 80), NodeLiveness.UNREACHABLE, Verdict.LAST_KNOWN);

    Ranking best =
        Ranking.of(
            catalog.service("web"),
            "dc1",
            false,
            null,
            () -> failsOver ? List.of(remote) : List.of());

    assertThat(best.rank()).isEqualTo(rank);
    assertThat(best.instances())
        .extracting(each -> each.service().id())
        .containsExactly(ids.split(" "));
  }

  @Test
  void verdictsThatHoldOnlyHereAreNotShared() {
    Instance lost =
        add("b", Service.of("1", "web", "", 80), NodeLiveness.UNREACHABLE, Verdict.LAST_KNOWN);
    Instance hidden =
        add("c", Service.of("2", "db", "", 80), NodeLiveness.ALIVE, Verdict.UNREACHABLE_FROM_HERE);

    assertThat(lost.status()).isEqualTo(Status.PASSING);
    assertThat(lost.shared().status()).isEqualTo(Status.CRITICAL);
    assertThat(hidden.status()).isEqualTo(Status.CRITICAL);
    assertThat(hidden.shared().status()).isEqualTo(Status.PASSING);
  }
}
