package dev.verdigris.bench.scale;

import static java.lang.foreign.ValueLayout.JAVA_DOUBLE;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import dev.verdigris.bench.harness.TempDirectory;
import java.io.IOException;
import java.io.InputStream;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.SymbolLookup;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/// The clock of a JVM in which time passes more slowly than outside (time dilation). To the nodes
/// in that JVM, the CPUs appear faster by the same factor.
///
/// The library `dilation.c` slows the clocks below the JVM, so the nodes run unmodified. It needs
/// Linux and a C compiler.
public final class DilatedClock implements ProcessClock {
  /// With a larger factor, the JVM's longest timeout would overflow in the library.
  public static final int FACTOR_MAX = 64;

  private static final String FACTOR_VARIABLE = "VERDIGRIS_DILATION";
  private static final String LIBRARY_PROPERTY = "verdigris.bench.dilation";

  private final double factor;
  private final MethodHandle realNanos;
  private final MethodHandle slowDown;

  @SuppressWarnings("restricted")
  private DilatedClock(Path library, double factor) {
    this.factor = factor;
    SymbolLookup symbols = SymbolLookup.libraryLookup(library, Arena.global());
    Linker linker = Linker.nativeLinker();
    realNanos =
        linker.downcallHandle(
            symbols.findOrThrow("dilation_real_nanos"), FunctionDescriptor.of(JAVA_LONG));
    slowDown =
        linker.downcallHandle(
            symbols.findOrThrow("dilation_slow_down"),
            FunctionDescriptor.ofVoid(JAVA_LONG, JAVA_DOUBLE));
  }

  /// Returns the clock of this JVM, if [#runJava] started it.
  public static Optional<DilatedClock> current() {
    return Optional.ofNullable(System.getProperty(LIBRARY_PROPERTY))
        .map(
            library ->
                new DilatedClock(
                    Path.of(library), Double.parseDouble(System.getenv(FACTOR_VARIABLE))));
  }

  /// Runs a JVM with a dilated clock, and with this JVM's class path and standard streams.
  ///
  /// @param factor from 1 to [#FACTOR_MAX]
  /// @param arguments JVM options, the main class and its arguments
  /// @return the exit code
  public static int runJava(double factor, List<String> arguments)
      throws IOException, InterruptedException {
    try (var temporary = TempDirectory.create()) {
      Path library = compile(temporary.directory());
      var command = new ArrayList<String>();
      command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
      command.add("--enable-native-access=ALL-UNNAMED");
      command.add("-D" + LIBRARY_PROPERTY + "=" + library);
      command.addAll(List.of("-cp", System.getProperty("java.class.path")));
      command.addAll(arguments);
      var builder = new ProcessBuilder(command).inheritIO();
      builder.environment().put("LD_PRELOAD", library.toString());
      builder.environment().put(FACTOR_VARIABLE, Double.toString(factor));
      Process java = builder.start();
      Runtime.getRuntime().addShutdownHook(new Thread(java::destroyForcibly));
      return java.waitFor();
    }
  }

  private static Path compile(Path directory) throws IOException, InterruptedException {
    Path source = directory.resolve("dilation.c");
    Path library = directory.resolve("dilation.so");
    try (InputStream resource = DilatedClock.class.getResourceAsStream("dilation.c")) {
      Files.copy(Objects.requireNonNull(resource), source);
    }
    var command =
        new ArrayList<>(List.of("cc", "-O2", "-Wall", "-Wextra", "-Werror", "-shared", "-fPIC"));
    command.addAll(List.of("-o", library.toString(), source.toString(), "-ldl"));
    String advice = "time dilation needs Linux, and a C compiler named cc";
    try {
      if (new ProcessBuilder(command).inheritIO().start().waitFor() != 0) {
        throw new IllegalStateException("dilation.c does not compile; " + advice);
      }
    } catch (IOException missing) {
      throw new IOException("cc cannot be started; " + advice, missing);
    }
    return library;
  }

  @Override
  public long realNanos() {
    try {
      return (long) realNanos.invokeExact();
    } catch (Throwable impossible) {
      throw new AssertionError(impossible);
    }
  }

  @Override
  public synchronized void slowDown(Duration duration, double newFactor) {
    try {
      slowDown.invokeExact(duration.toNanos(), Math.max(factor, newFactor));
    } catch (Throwable impossible) {
      throw new AssertionError(impossible);
    }
  }
}
