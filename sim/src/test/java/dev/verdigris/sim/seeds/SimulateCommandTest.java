package dev.verdigris.sim.seeds;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SimulateCommandTest {
  private static final List<Long> SEEDS = new CopyOnWriteArrayList<>();
  private static final Semaphore RELEASE = new Semaphore(0);

  private final ByteArrayOutputStream output = new ByteArrayOutputStream();
  private final PrintStream out = new PrintStream(output, true, UTF_8);

  static class Passing {
    private boolean isSetUp;

    @BeforeEach
    void setUp() {
      isSetUp = true;
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void seeded(long seed) {
      assertThat(isSetUp).isTrue();
      SEEDS.add(seed);
    }

    @ParameterizedTest
    @ValueSource(longs = 1)
    void notSeeded(long size) {
      assertThat(size).isOne();
    }
  }

  static class Failing {
    @ParameterizedTest
    @ValueSource(longs = 1)
    void seeded(long seed) {
      SEEDS.add(seed);
      assertThat(seed).as("the bug").isOne();
    }
  }

  static class Endless {
    @ParameterizedTest
    @ValueSource(longs = 1)
    void seeded(long seed) {
      RELEASE.acquireUninterruptibly();
      assertThat(seed).isPositive();
    }
  }

  @BeforeEach
  void clearSeeds() {
    SEEDS.clear();
  }

  @Test
  void listsOnlyTestsWithASeed() throws InterruptedException {
    assertThat(run(Passing.class, "--list")).isZero();

    assertThat(output.toString(UTF_8).lines()).containsExactly("Passing#seeded");
  }

  @Test
  void eachStartUsesANewSeed() throws InterruptedException {
    assertThat(run(Passing.class)).isZero();
    assertThat(run(Passing.class, "Passing")).isZero();

    assertThat(SEEDS).hasSize(2).doesNotHaveDuplicates().allMatch(seed -> seed > 3);
  }

  @Test
  void printedCommandReplaysAFailure() throws InterruptedException {
    assertThat(run(Failing.class)).isOne();
    assertThat(output.toString(UTF_8)).contains("the bug", "0 passed, 1 failed");
    String replay = output.toString(UTF_8).lines().toList().getLast();

    assertThat(run(Failing.class, replay.replace("replay: build/simulate ", "").split(" ", -1)))
        .isOne();

    assertThat(SEEDS).containsExactly(SEEDS.getFirst(), SEEDS.getFirst());
  }

  @Test
  void searchGivesUpATestThatKeepsFailing() throws InterruptedException {
    assertThat(run(Failing.class, "--minutes", "60")).isOne();

    assertThat(SEEDS).hasSize(SeedSearch.FAILURES_PER_TEST_MAX);
  }

  @Test
  void searchEndsWhenItsTimeHasPassed() throws InterruptedException {
    var search = new SeedSearch(testsOf(Passing.class), Duration.ofMinutes(1), out);

    search.runFor(Duration.ofMillis(200), new AtomicLong(7)::getAndIncrement);

    assertThat(SEEDS).startsWith(7L).doesNotHaveDuplicates();
    assertThat(search.hasFailed()).isFalse();
  }

  @Test
  void runThatDoesNotEndFailsWithItsSeed() throws InterruptedException {
    var search = new SeedSearch(testsOf(Endless.class), Duration.ofMillis(50), out);

    search.runFor(Duration.ofHours(1), () -> 7);
    RELEASE.release();

    assertThat(search.hasFailed()).isTrue();
    assertThat(output.toString(UTF_8)).contains("did not end", "--seed 7 Endless#seeded");
  }

  @ParameterizedTest
  @ValueSource(strings = {"Other", "--seed", "--minutes 1h", "--minutes 1 --seed 2", "--hours"})
  void invalidArgumentsRunNothing(String arguments) throws InterruptedException {
    assertThat(run(Passing.class, arguments.split(" ", -1))).isEqualTo(2);

    assertThat(SEEDS).isEmpty();
  }

  private int run(Class<?> type, String... arguments) throws InterruptedException {
    return SimulateCommand.run(List.of(arguments), testsOf(type), out);
  }

  private static List<SeededTest> testsOf(Class<?> type) {
    return SeededTest.discover(SeededTest.request().selectors(selectClass(type)).build());
  }
}
