package dev.verdigris.sim.seeds;

import java.lang.reflect.Method;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.junit.platform.commons.support.ReflectionSupport;

/// Replaces the first argument of a parameterized test. JUnit loads this extension only for
/// [SeededTest#run], which enables the automatic detection of extensions.
public final class SeedOverride implements InvocationInterceptor {
  /// The configuration parameter that has the seed.
  static final String SEED = "verdigris.seed";

  @Override
  public void interceptTestTemplateMethod(
      Invocation<@Nullable Void> invocation,
      ReflectiveInvocationContext<Method> call,
      ExtensionContext context) {
    invocation.skip();
    Object[] arguments = call.getArguments().toArray();
    arguments[0] = context.getConfigurationParameter(SEED, Long::valueOf).orElseThrow();
    ReflectionSupport.invokeMethod(call.getExecutable(), call.getTarget().orElse(null), arguments);
  }
}
