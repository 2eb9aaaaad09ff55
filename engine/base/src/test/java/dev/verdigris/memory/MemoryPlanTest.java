package dev.verdigris.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemoryPlanTest {
  private static final long MIB = 1 << 20;

  private final MemoryPlan plan = new MemoryPlan(256 * MIB, 1024 * MIB, null);

  @ParameterizedTest
  @CsvSource({"192, 64", "256, 85", "512, 128", "1024, 256", "24576, 6144"})
  void allUsesTogetherStayWithinTheHeapAndTheLimit(long limitMib, long heapMib) {
    var sized = new MemoryPlan(heapMib * MIB, 0, Long.toString(limitMib));
    for (MemoryUse use : EnumSet.complementOf(EnumSet.of(MemoryUse.PEERS))) {
      MemoryAccount account = sized.open(use);
      assertThat(account.tryAdd(account.availableBytes())).isTrue();
      assertThat(account.tryAdd(1)).isFalse();
    }

    long offHeap =
        sized.usedBytes(MemoryUse.STATEMENTS)
            + sized.usedBytes(MemoryUse.NETWORK)
            + sized.usedBytes(MemoryUse.SQL_CACHE);
    long heap = Arrays.stream(MemoryUse.values()).mapToLong(sized::usedBytes).sum() - offHeap;
    assertThat(heap).isEqualTo(heapMib * MIB / 4 * 3);
    assertThat(sized.mismatches(offHeap + sized.pageCacheBytes())).isEmpty();
  }

  @Test
  void usesLeaveAnEighthOfTheHeapFreeInAnyOrder() {
    var uses = new ArrayList<>(Stream.of(MemoryUse.values()).filter(MemoryUse::isOnHeap).toList());
    for (int seed = 0; seed < 200; seed++) {
      Collections.shuffle(uses, new Random(seed));
      var sized = new MemoryPlan(256 * MIB, 1024 * MIB, null);
      for (MemoryUse use : uses) {
        MemoryAccount account = sized.open(use);
        assertThat(account.tryAdd(Math.max(0, account.availableBytes()))).isTrue();
      }

      assertThat(uses.stream().mapToLong(sized::usedBytes).sum())
          .as("%s", uses)
          .isLessThanOrEqualTo(224 * MIB);
    }
  }

  @Test
  void clientsBorrowTheUnusedShareOfTheCatalogUntilItGrows() {
    assertThat(plan.open(MemoryUse.REQUESTS).tryAdd(128 * MIB)).isTrue();
    MemoryAccount transaction = plan.open(MemoryUse.TRANSACTIONS);
    assertThat(transaction.availableBytes()).isEqualTo(64 * MIB);

    assertThat(plan.open(MemoryUse.CATALOG).tryAdd(96 * MIB)).isTrue();

    assertThat(transaction.tryAdd(1)).isFalse();
  }

  @Test
  void catalogKeepsItsMemoryAndCanGrowWhileClientsHoldAllOfTheirs() {
    MemoryAccount catalog = plan.open(MemoryUse.CATALOG);
    catalog.set(16 * MIB);
    MemoryAccount requests = plan.open(MemoryUse.REQUESTS);
    assertThat(requests.tryAdd(128 * MIB)).isTrue();
    assertThat(plan.open(MemoryUse.TRANSACTIONS).tryAdd(48 * MIB)).isTrue();
    assertThat(catalog.availableBytes()).isEqualTo(32 * MIB);

    requests.add(64 * MIB); // beyond every limit
    assertThat(catalog.availableBytes()).isZero();

    requests.close();
    assertThat(catalog.availableBytes()).isEqualTo(80 * MIB);
  }

  @Test
  void peerConnectionsTakeTheirMemoryFromNetworkBuffersAndCachedStatements() {
    var sized = new MemoryPlan(128 * MIB, 0, "512");

    sized.open(MemoryUse.PEERS).set(256 * MemoryPlan.PEER_CONNECTION_BYTES);

    assertThat(sized.availableBytes(MemoryUse.PEERS)).isZero();
    assertThat(sized.availableBytes(MemoryUse.NETWORK) + sized.availableBytes(MemoryUse.SQL_CACHE))
        .isEqualTo((38 + 38) * MIB - 256 * MemoryPlan.PEER_CONNECTION_BYTES);
    assertThat(sized.availableBytes(MemoryUse.STATEMENTS)).isEqualTo(128 * MIB);
  }

  @ParameterizedTest
  @CsvSource({"192, 64, 245, 0", "192, 64, 246, 1", "256, 85, 512, 1", "288, 96, 512, 0"})
  void reportsPeerConnectionsThatDoNotFit(
      String limitMib, long heapMib, int connections, int mismatches) {
    var sized = new MemoryPlan(heapMib * MIB, 0, limitMib);

    sized.open(MemoryUse.PEERS).set(connections * MemoryPlan.PEER_CONNECTION_BYTES);

    assertThat(sized.mismatches(sized.limitBytes(MemoryUse.STATEMENTS) + sized.pageCacheBytes()))
        .hasSize(mismatches)
        .allMatch(reason -> reason.contains("peer connections"));
  }

  @Test
  void accountsOfTwoNodesShareALimitUntilOneCloses() {
    MemoryAccount first = plan.open(MemoryUse.CATALOG);
    MemoryAccount second = plan.open(MemoryUse.CATALOG);
    first.set(90 * MIB);
    assertThat(second.tryAdd(7 * MIB)).isFalse();

    first.close();
    first.add(-90 * MIB);

    assertThat(second.availableBytes()).isEqualTo(96 * MIB);
  }

  @ParameterizedTest
  @CsvSource({"255, 16", "256, 0"})
  void onlyASmallProcessHasAValueBudget(String limitMib, long budgetMib) {
    assertThat(new MemoryPlan(64 * MIB, 0, limitMib).valueBudgetBytes()).isEqualTo(budgetMib * MIB);
  }

  @ParameterizedTest
  @CsvSource({"383, 127, 2, false", "384, 120, 4, true", "384, 119, 4, false"})
  void connectionsAndRowsAreReducedBelowTheFullLimit(
      String limitMib, long heapMib, int connections, boolean holdsLargestRows) {
    var sized = new MemoryPlan(heapMib * MIB, 0, limitMib);

    assertThat(sized.scaleConnections(4)).isEqualTo(connections);
    assertThat(sized.holdsLargestRows()).isEqualTo(holdsLargestRows);
  }

  @ParameterizedTest
  @CsvSource({"192, 64, 3072", "1024, 256, 16384"})
  void otherPageCachesShrinkOnlyInASmallProcess(String limitMib, long heapMib, int kib) {
    assertThat(new MemoryPlan(heapMib * MIB, 0, limitMib).scaleCacheKib(16_384)).isEqualTo(kib);
  }

  @Test
  void runningNodesDivideTheHeapForTheirQueues() throws Exception {
    plan.addNode();
    AutoCloseable second = plan.addNode();
    assertThat(plan.heapBytesPerNode()).isEqualTo(128 * MIB);
    second.close();
    assertThat(plan.heapBytesPerNode()).isEqualTo(256 * MIB);
  }

  @ParameterizedTest
  @CsvSource({
    "6144, 24576, 192, 192, the heap (6144 MiB)",
    "512, 512, , 512, exceed the memory limit of 512 MiB",
    "64, 512, 1024, 512, from 100 to 512",
    "128, 512, 2g, 512, must be a number"
  })
  void reportsSettingsThatDoNotFit(
      long heapMib, long hostMib, String setting, long limitMib, String reason) {
    var sized = new MemoryPlan(heapMib * MIB, hostMib * MIB, setting);

    assertThat(sized.report().getFirst().limitBytes()).isEqualTo(limitMib * MIB);
    assertThat(sized.mismatches(24 * MIB)).singleElement().asString().contains(reason);
  }

  @Test
  void findsTheHostsMemoryWithoutTheLauncher() {
    assertThat(HostMemory.limitBytes()).isGreaterThan(Runtime.getRuntime().totalMemory());
  }
}
