package dev.verdigris.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the launcher script in a simulated distribution directory, with a shell script in place of
/// the JDK.
class LauncherTest {
  /// A fake `java` that writes the AOT cache if asked to, and otherwise prints its arguments one
  /// per line and exits with 7.
  private static final String JAVA =
      """
      for argument; do
          case $argument in
              -XX:AOTCacheOutput=*)
                  echo recorded >>"$RECORDINGS"
                  printf '%s\\n' "$@" >"$RECORDINGS.arguments"
                  echo noise; echo noise >&2
                  [ -n "${BROKEN-}" ] || echo cache >"${argument#*=}"
                  exit 0 ;;
          esac
      done
      printf '%s\\n' "$@"
      exit 7\
      """;

  private static final String MEMORY_RULES =
      "engine/base/src/main/resources/dev/verdigris/memory/memory-rules";

  @TempDir private Path directory;
  private Path app = Path.of("");
  private Path recordings = Path.of("");
  private Map<String, String> environment = Map.of();

  @BeforeEach
  void createDistribution() throws Exception {
    app = directory.resolve("my app");
    Files.createDirectories(app.resolve("bin"));
    Files.createDirectories(app.resolve("lib"));
    var build = Shell.root().resolve("build");
    Shell.install(app.resolve("bin/verdigris"), Files.readString(build.resolve("launcher")));
    Shell.install(app.resolve("bin/find-jdk"), Files.readString(build.resolve("find-jdk")));
    Files.copy(Shell.root().resolve(MEMORY_RULES), app.resolve("lib/memory-rules"));
    Files.writeString(app.resolve("lib/verdigris.jar"), "jar");
    recordings = directory.resolve("recordings");
    environment =
        new HashMap<>(
            Map.of(
                "VERDIGRIS_JAVA_HOME", Shell.jdk(directory.resolve("jdk"), "25", JAVA).toString(),
                "RECORDINGS", recordings.toString(),
                "HOME", directory.resolve("home").toString()));
  }

  @Test
  void passesArgumentsAndExitCodeUnchanged() throws Exception {
    var result = run("query", "SELECT * FROM t", "", "*", "$HOME", "a\\b");
    assertThat(result.exitCode()).isEqualTo(7);
    assertThat(result.err()).isEmpty();
    assertThat(result.out())
        .endsWith(
            "-cp\n"
                + app.toRealPath().resolve("lib/verdigris.jar")
                + "\ndev.verdigris.cli.Main\nquery\nSELECT * FROM t\n\n*\n$HOME\na\\b\n");
  }

  @Test
  void firstRunSilentlyRecordsCacheThatAllRunsUse() throws Exception {
    for (int i = 0; i < 3; i++) {
      var result = run("--version");
      assertThat(result.out()).contains("-XX:AOTCache=" + app.toRealPath() + "/cache/");
      assertThat(result.out() + result.err()).doesNotContain("noise");
    }
    assertThat(recordings()).hasSize(1);
  }

  @Test
  void recordsNewCacheAfterJarChanges() throws Exception {
    run("--version");
    Files.writeString(app.resolve("lib/verdigris.jar"), "another jar");
    run("--version");
    assertThat(recordings()).hasSize(2);
  }

  /// `ls` prints the time of a file differently once that is six months old.
  @Test
  void cacheDoesNotDependOnTheOutputOfLs() throws Exception {
    Files.createFile(Files.createDirectories(directory.resolve("jdk/lib")).resolve("modules"));
    Path tools = Files.createDirectory(directory.resolve("tools"));
    Shell.executable(tools.resolve("ls"), "echo $$");
    environment.put("PATH", tools + ":/usr/bin:/bin");
    run("--version");
    run("--version");
    assertThat(recordings()).hasSize(1);
  }

  @Test
  void failedRecordingIsSilentAndNotRetried() throws Exception {
    environment.put("BROKEN", "yes");
    for (int i = 0; i < 2; i++) {
      var result = run("--version");
      assertThat(result.out()).doesNotContain("AOTCache=").endsWith("--version\n");
      assertThat(result.err()).isEmpty();
    }
    assertThat(recordings()).hasSize(1);
  }

  @Test
  void runsWithoutCacheDuringConcurrentRecording() throws Exception {
    run("--version");
    try (var caches = Files.list(app.resolve("cache"))) {
      var cache = caches.toList().getFirst();
      Files.delete(cache);
      Files.createDirectory(Path.of(cache + ".lock"));
    }
    assertThat(run("--version").out()).doesNotContain("AOTCache=").endsWith("--version\n");
    assertThat(recordings()).hasSize(1);
  }

  @Test
  void limitsNumberOfCaches() throws Exception {
    for (int i = 1; i <= 6; i++) {
      Files.writeString(app.resolve("lib/verdigris.jar"), "x".repeat(i));
      run("--version");
    }
    try (var caches = Files.list(app.resolve("cache"))) {
      assertThat(caches).hasSize(4);
    }
  }

  @Test
  void appendsUserOptionsAndFollowsSymlinks() throws Exception {
    environment.put("VERDIGRIS_JAVA_OPTS", "-Xmx64m -Dglob=*");
    var link = directory.resolve("link");
    Files.createSymbolicLink(link, Path.of("my app/bin/verdigris"));
    assertThat(Shell.run(link, environment, "x").out()).contains("\n-Xmx64m\n-Dglob=*\n-cp\n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"my app/bin/verdigris", "checkout/verdigris"})
  void linkNamedCorrosionEnablesCompatibility(String target) throws Exception {
    Path checkout = directory.resolve("checkout");
    Files.createDirectories(checkout.resolve("build"));
    Files.createDirectories(checkout.resolve("cli/target/dist"));
    Shell.install(
        checkout.resolve("verdigris"), Files.readString(Shell.root().resolve("verdigris")));
    Shell.executable(checkout.resolve("build/up-to-date"), "exit 0");
    Files.createSymbolicLink(checkout.resolve("cli/target/dist/verdigris"), app);
    Path link = Files.createSymbolicLink(directory.resolve("corrosion"), Path.of(target));

    assertThat(Shell.run(link, environment, "agent").out())
        .endsWith("Main\n--corrosion-compat\nagent\n");
    assertThat(Shell.run(directory.resolve(target), environment, "agent").out())
        .endsWith("Main\nagent\n");
  }

  @Test
  void derivesANodesHeapFromTheMemoryLimit() throws Exception {
    for (var heap : Map.of("192", "64", "400", "128", "4096", "1024").entrySet()) {
      environment.put("VERDIGRIS_MEMORY_LIMIT_MIB", heap.getKey());
      assertThat(run("agent").out()).contains("\n-Xmx" + heap.getValue() + "m\n");
    }
    assertThat(run("query").out()).doesNotContain("-Xmx");
  }

  @Test
  void savesNativeMemoryOnlyUnderASmallLimit() throws Exception {
    environment.put("VERDIGRIS_MEMORY_LIMIT_MIB", "255");
    assertThat(run("agent").out()).contains("TieredStopAtLevel=1");
    environment.put("VERDIGRIS_MEMORY_LIMIT_MIB", "256");
    assertThat(run("agent").out()).doesNotContain("TieredStopAtLevel=1");
  }

  @ParameterizedTest
  @CsvSource({
    "0::/, sys/fs/cgroup/memory.max, 201326592, 192",
    "0::/a b/c, sys/fs/cgroup/a b/c/memory.max, 201326592, 192",
    "0::/a/b, sys/fs/cgroup/a/memory.max, 201326592, 192",
    "0::/a, sys/fs/cgroup/a/memory.max, 268435456, 256",
    "0::/a, sys/fs/cgroup/a/memory.max, max, 4096",
    "0::/a, sys/fs/cgroup/b/memory.max, 201326592, 4096",
    "4:memory:/docker/a, sys/fs/cgroup/memory/memory.limit_in_bytes, 201326592, 192",
    "4:memory:/, sys/fs/cgroup/memory/memory.limit_in_bytes, 9223372036854771712, 4096",
    "0::/, proc/meminfo, MemTotal:  220000 kB, 214",
    ", proc/meminfo, MemTotal:  8000000 kB, 7812"
  })
  void detectsASmallCgroupOrHost(@Nullable String cgroup, String file, String content, int mib)
      throws Exception {
    Path launcher = app.resolve("bin/verdigris");
    Shell.install(launcher, Files.readString(launcher).replaceAll("/(proc|sys)/", "\\$ROOT$0"));
    environment.put("ROOT", directory.toString());
    Files.writeString(
        Files.createDirectories(directory.resolve("proc")).resolve("meminfo"),
        "MemTotal: 4194304 kB\n");
    if (cgroup != null) {
      Path self = Files.createDirectories(directory.resolve("proc/self"));
      Files.writeString(self.resolve("cgroup"), "7:cpu:/other\n" + cgroup + "\n");
    }
    Files.createDirectories(directory.resolve(file + "/..").normalize());
    Files.writeString(directory.resolve(file), content + "\n");
    run("--version"); // Records the cache, which a node would announce.

    var result = run("agent");

    assertThat(result.exitCode()).isEqualTo(7);
    assertThat(result.err()).isEmpty();
    assertThat(result.out().contains("TieredStopAtLevel=1")).isEqualTo(mib < 256);
    assertThat(result.out()).contains("-Dverdigris.host-memory-mib=" + mib + "\n");
  }

  @Test
  void rejectsAMemoryLimitThatIsNotANumberOfMib() throws Exception {
    for (String limit : List.of("2g", "64", "0512", "-512", "512 ", "1+999", "536870912")) {
      environment.put("VERDIGRIS_MEMORY_LIMIT_MIB", limit);
      var result = run("agent");
      assertThat(result.out()).isEmpty();
      assertThat(result.err()).contains("VERDIGRIS_MEMORY_LIMIT_MIB must be a number");
      assertThat(result.exitCode()).as("RestartPreventExitStatus= of the units").isEqualTo(2);
    }
  }

  @Test
  void enablesC2OnlyForLongRunningCommands() throws Exception {
    assertThat(run("query").out()).contains("TieredStopAtLevel=1");
    assertThat(run("agent", "-c", "x").out()).doesNotContain("TieredStopAtLevel=1");
    assertThat(run("join").out()).doesNotContain("TieredStopAtLevel=1");
    assertThat(run("join", "--no-start").out()).contains("TieredStopAtLevel=1");
  }

  /// The launcher lets the JVM ignore unknown options, so a misspelled one would go unnoticed.
  @ParameterizedTest
  @CsvSource({"agent, 1024", "agent, 192", "query, 1024", "sim, 1024"})
  void jvmKnowsEveryOption(String command, String limitMib) throws Exception {
    environment.put("BROKEN", "yes"); // A real JVM could not read the fake AOT cache.
    environment.put("VERDIGRIS_MEMORY_LIMIT_MIB", limitMib);

    assertThat(runStrictJvm(run(command).out())).isZero();
  }

  @Test
  void jvmKnowsEveryOptionOfTheRecording() throws Exception {
    run("--version");
    String arguments = Files.readString(Path.of(recordings + ".arguments"));

    assertThat(runStrictJvm(arguments)).isZero();
    assertThat(runStrictJvm("-XX:+Misspelled\n" + arguments)).isNotZero();
  }

  /// Machine code in a package's cache would crash on a CPU with fewer instructions.
  @Test
  void cacheIsRecordedAndUsedWithoutMachineCode() throws Exception {
    String command = run("--version").out();
    String recording = Files.readString(Path.of(recordings + ".arguments"));

    assertThat(List.of(recording, command))
        .allSatisfy(each -> assertThat(each).contains("-XX:-AOTAdapterCaching"));
  }

  /// Returns the exit code of a real JVM with the options of a command line.
  private static int runStrictJvm(String arguments) throws Exception {
    var options =
        new ArrayList<>(arguments.lines().takeWhile(word -> !word.equals("-cp")).toList());
    options.removeIf(each -> each.contains("IgnoreUnrecognized") || each.contains("AOTCache"));
    options.add("-version");
    Path java = Path.of(System.getProperty("java.home"), "bin", "java");
    return Shell.run(java, Map.of(), options.toArray(String[]::new)).exitCode();
  }

  /// The serial collector, which Java would otherwise select, never returns memory.
  @Test
  void nodeUsesG1OnAHostWithOneCpu() throws Exception {
    environment.put("BROKEN", "yes"); // A real JVM could not read the fake AOT cache.
    var options =
        new ArrayList<>(run("agent").out().lines().takeWhile(word -> !word.equals("-cp")).toList());
    options.addAll(
        List.of("-XX:ActiveProcessorCount=1", "-XX:MaxRAM=512m", "-Xlog:gc", "-version"));
    Path java = Path.of(System.getProperty("java.home"), "bin", "java");

    var result = Shell.run(java, Map.of(), options.toArray(String[]::new));

    assertThat(result.out()).contains("Using G1");
  }

  @Test
  void operatorCanChooseAnotherCollector() throws Exception {
    environment.put("VERDIGRIS_JAVA_OPTS", "-Xmx1g -XX:+UseSerialGC");

    assertThat(run("agent").out().lines())
        .contains("-XX:+UseSerialGC")
        .doesNotContain("-XX:+UseG1GC");
  }

  @Test
  void fallsBackToUtf8Locale() throws Exception {
    environment.put(
        "VERDIGRIS_JAVA_HOME",
        Shell.jdk(directory.resolve("prints-locale"), "25", "echo \"$LC_ALL\"").toString());
    assertThat(run("query").out()).isEqualTo("C.UTF-8\n");
    environment.put("LANG", "C");
    assertThat(run("query").out()).isEqualTo("C.UTF-8\n");
    environment.put("LANG", "xx_XX.UTF-8"); // a locale that is not installed
    assertThat(run("query").out()).isEqualTo("C.UTF-8\n");
    environment.put("LANG", "C.UTF-8");
    assertThat(run("query").out()).isEqualTo("\n");
  }

  @Test
  void reopensClosedStandardStreams() throws Exception {
    environment.put(
        "VERDIGRIS_JAVA_HOME",
        Shell.jdk(
                directory.resolve("checks-descriptors"),
                "25",
                "(: 3<&0) && (: 3<&1) && (: 3<&2) && exit 5")
            .toString());
    var launcher = app.resolve("bin/verdigris").toString();
    var result =
        Shell.run(
            Path.of("/bin/sh"), environment, "-c", "exec \"$0\" query <&- >&- 2>&-", launcher);
    assertThat(result.exitCode()).isEqualTo(5);
  }

  private Shell.Result run(String... arguments) throws Exception {
    return Shell.run(app.resolve("bin/verdigris"), environment, arguments);
  }

  private List<String> recordings() throws Exception {
    return Files.readAllLines(recordings);
  }
}
