package dev.verdigris.sim.seeds;

import static org.junit.platform.engine.discovery.DiscoverySelectors.selectIteration;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;

import java.lang.reflect.Method;
import java.lang.reflect.Parameter;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.ClassOrderer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.LauncherDiscoveryRequest;
import org.junit.platform.launcher.TestPlan;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/// A parameterized test whose first parameter is `long seed`. It must pass with every positive seed.
record SeededTest(Class<?> type, Method method) {
  /// Returns the seeded ones among the requested tests, ordered by name.
  static List<SeededTest> discover(LauncherDiscoveryRequest request) {
    TestPlan plan = LauncherFactory.create().discover(request);
    return plan.getRoots().stream()
        .flatMap(root -> plan.getDescendants(root).stream())
        .flatMap(test -> test.getSource().stream())
        .filter(MethodSource.class::isInstance)
        .map(MethodSource.class::cast)
        .filter(source -> isSeeded(source.getJavaMethod()))
        .map(source -> new SeededTest(source.getJavaClass(), source.getJavaMethod()))
        .sorted(Comparator.comparing(SeededTest::name))
        .toList();
  }

  /// Starts a request with the order of classes that the build uses, without which JUnit logs a
  /// notice for each `@Order`.
  static LauncherDiscoveryRequestBuilder request() {
    return LauncherDiscoveryRequestBuilder.request()
        .configurationParameter(
            ClassOrderer.DEFAULT_ORDER_PROPERTY_NAME, ClassOrderer.OrderAnnotation.class.getName());
  }

  private static boolean isSeeded(Method method) {
    Parameter[] parameters = method.getParameters();
    return method.isAnnotationPresent(ParameterizedTest.class)
        && parameters.length > 0
        && parameters[0].getType() == long.class
        && parameters[0].getName().equals("seed");
  }

  String name() {
    return type.getSimpleName() + "#" + method.getName();
  }

  /// Returns whether this is the test, or in the class, of that name.
  boolean matches(String name) {
    return name.equals(name()) || name.equals(type.getSimpleName());
  }

  /// Runs the test once, with its setup and teardown, and returns its failure.
  Optional<Throwable> run(long seed) {
    var listener = new SummaryGeneratingListener();
    LauncherFactory.create()
        .execute(
            request()
                .selectors(selectIteration(selectMethod(type, method), 0))
                .configurationParameter("junit.jupiter.extensions.autodetection.enabled", "true")
                .configurationParameter(SeedOverride.SEED, Long.toString(seed))
                .build(),
            listener);
    TestExecutionSummary summary = listener.getSummary();
    if (!summary.getFailures().isEmpty()) {
      return Optional.of(summary.getFailures().getFirst().getException());
    }
    return summary.getTestsStartedCount() == 1
        ? Optional.empty()
        : Optional.of(new AssertionError("JUnit did not run the test"));
  }
}
