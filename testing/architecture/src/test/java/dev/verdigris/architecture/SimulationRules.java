package dev.verdigris.architecture;

import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/// Checks that `build/simulate` runs every simulation with new seeds. That command finds the
/// parameterized tests of `engine` and `sim` whose first parameter is `long seed`.
final class SimulationRules {
  private static final Set<String> EXEMPT =
      Set.of(
          // They expect an injected bug to fail, or two runs to be equal.
          "BugDetectionTest",
          "DeterminismTest",
          // They bound statistics, such as percentiles, which some seeds exceed without a bug.
          "BroadcastTest",
          "PlumtreeTest");

  private static final Pattern TEST_CLASS = Pattern.compile(".*/src/test/.*/(\\w*Test)\\.java");
  private static final Pattern SEARCHED_MODULE = Pattern.compile("(?:sim|engine/[^/]+)/src/.*");
  private static final Pattern CLUSTER = Pattern.compile("\\bnew \\w*Cluster\\([^;]*\\bseed\\b");
  private static final Pattern SEED_COUNT = Pattern.compile("\"[\\w.-]*seeds\"");

  private static final Pattern SEEDED_TEST =
      Pattern.compile("@ParameterizedTest\\b[^;]*?\\bvoid \\w+\\(\\s*long seed\\b");

  private SimulationRules() {}

  static List<Finding> check(SourceText source) {
    var name = TEST_CLASS.matcher(source.file());
    if (!name.matches() || EXEMPT.contains(name.group(1))) {
      return List.of();
    }
    boolean isSearched = SEARCHED_MODULE.matcher(source.file()).matches();
    boolean isSimulation =
        name.group(1).endsWith("SimulationTest")
            || (isSearched
                && (CLUSTER.matcher(source.code()).find()
                    || SEED_COUNT.matcher(source.text()).find()));
    if (!isSimulation || (isSearched && SEEDED_TEST.matcher(source.code()).find())) {
      return List.of();
    }
    return List.of(
        new Finding(
            source.file(),
            1,
            "`build/simulate` does not run this simulation. Give it a @ParameterizedTest whose"
                + " first parameter is `long seed`, in a module of `engine` or in `sim`."));
  }
}
