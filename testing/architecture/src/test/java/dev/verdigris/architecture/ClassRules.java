package dev.verdigris.architecture;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/// Restricts which parts of the JDK and which libraries each module and package may use.
final class ClassRules {
  /// Forbids some classes to refer to certain other classes.
  ///
  /// @param applies selects the Verdigris classes that the rule covers
  /// @param banned matches internal class names, with slashes
  private record ClassRule(Predicate<Bytecode> applies, Pattern banned, String advice) {}

  /// Forbids some classes to refer to certain methods or fields.
  ///
  /// @param banned matches `owner.name descriptor`
  private record MemberRule(Predicate<Bytecode> applies, Pattern banned, String advice) {}

  private static final Set<String> NETTY_MODULES =
      Set.of(
          "engine/net",
          "node",
          "server/http",
          "server/listener",
          "server/metrics",
          "server/agent",
          "server/discovery");

  /// The packages that call C functions: the SQLite binding, system calls that Java lacks, and the
  /// network namespaces of benchmarks.
  private static final Set<String> NATIVE_PACKAGES =
      Set.of("sqlite", "cli.service", "bench.accuracy");

  private static final List<ClassRule> CLASS_RULES =
      List.of(
          new ClassRule(
              ClassRules::isSimulated,
              Pattern.compile(
                  "java/lang/(?:Thread\\w*|Runtime|Process\\w*"
                      + "|InheritableThreadLocal|ScopedValue)(?:\\$.*)?"
                      + "|java/util/Timer\\w*"),
              "Simulated code has no threads; return an Effect, or use a TaskQueue."),
          new ClassRule(
              ClassRules::isInCore,
              Pattern.compile("java/util/concurrent/(?!atomic/|locks/).*"),
              "core has no threads; one caller owns the state machine and all of its state."),
          new ClassRule(
              ClassRules::isInCore,
              Pattern.compile("java/net/.*|java/nio/channels/.*"),
              "core has no sockets; use NodeAddress for a peer's address."),
          new ClassRule(
              ClassRules::isInCore,
              Pattern.compile("java/nio/file/.*|java/io/(?:File|RandomA|Console).*"),
              "core has no files; the store persists state."),
          new ClassRule(
              ClassRules::isInCore,
              Pattern.compile("java/lang/System\\$Logger.*|java/util/logging/.*"),
              "core never logs; emit an Event instead."),
          new ClassRule(
              ClassRules::isInCore,
              Pattern.compile("java/time/(?:Clock|InstantSource)"),
              "Take the time as a Moment parameter."),
          new ClassRule(
              ClassRules::isInCore,
              Pattern.compile(
                  "java/security/SecureRandom" + "|java/util/random/RandomGeneratorFactory"),
              "Take a RandomGenerator as a parameter."),
          new ClassRule(
              ClassRules::isInCore,
              Pattern.compile("(?!java/|dev/verdigris/|org/jspecify/).*"),
              "core depends on java.base only."),
          new ClassRule(
              bytecode -> !NATIVE_PACKAGES.contains(bytecode.packageName()),
              Pattern.compile("java/lang/foreign/(?!MemorySegment|ValueLayout).*"),
              "Native access belongs in dev.verdigris.sqlite; use its API."),
          new ClassRule(
              bytecode -> !bytecode.packageName().equals("sqlite"),
              Pattern.compile("org/sqlite/.*"),
              "Native access belongs in dev.verdigris.sqlite; use its API."),
          new ClassRule(
              ClassRules::canUseBase,
              Pattern.compile("dev/verdigris/jsontree/.*"),
              "This reader belongs to the Java client; use JsonTrees."),
          new ClassRule(
              bytecode -> !NETTY_MODULES.contains(bytecode.module()),
              Pattern.compile("io/netty/.*"),
              "Only modules with network listeners use Netty; use their types instead."),
          new ClassRule(
              // These benchmarks use a JDBC driver as a real PostgreSQL client.
              bytecode ->
                  !List.of("sqlite", "bench.chaos", "bench.postgres")
                      .contains(bytecode.packageName()),
              Pattern.compile("java/sql/.*|javax/sql/.*"),
              "Verdigris does not use JDBC; use dev.verdigris.sqlite."));

  private static final List<MemberRule> MEMBER_RULES =
      List.of(
          new MemberRule(
              allExcept("io/AtomicFiles", "admin/AdminSocket"),
              Pattern.compile("java/nio/file/StandardCopyOption\\.ATOMIC_MOVE .*"),
              "Replace a file with AtomicFiles, which also makes the change durable."),
          new MemberRule(
              // The lock file and the write-ahead log are written in place.
              allExcept(
                  "io/AtomicFiles", "node/storage/DatabaseLock", "discovery/runtime/NodeStore"),
              Pattern.compile(
                  "java/nio/channels/FileChannel\\.force .*|java/io/FileDescriptor\\.sync .*"),
              "Write or sync the file with AtomicFiles."),
          new MemberRule(
              allExcept("concurrent/TaskThread").and(ClassRules::canUseBase),
              Pattern.compile(
                  "java/util/(?:Timer|concurrent/ScheduledThreadPoolExecutor)\\.<init> .*"
                      + "|java/util/concurrent/Executors\\.new\\w*Scheduled\\w+ .*"
                      + "|java/util/concurrent/CompletableFuture\\.delayedExecutor .*"),
              "Use the node's Scheduler, a TaskThread, or the event loop that owns the state."),
          new MemberRule(
              allExcept("memory/MemoryPlan"),
              Pattern.compile("java/lang/Runtime\\.maxMemory .*"),
              "Take a share of the memory from MemoryPlan, so that the total stays bounded."),
          new MemberRule(
              ClassRules::isSimulated,
              Pattern.compile(
                  "java/lang/System\\.(?:nanoTime|currentTimeMillis) .*"
                      + "|java/time/\\w+\\.now .*"),
              "Take the time as a Moment parameter."),
          new MemberRule(
              ClassRules::isSimulated,
              Pattern.compile(
                  "java/lang/(?:Strict)?Math\\.random .*"
                      + "|java/util/UUID\\.randomUUID .*"
                      + "|java/util/(?:Splittable)?Random\\.<init> \\(\\)V"
                      + "|java/util/random/RandomGenerator\\.(?:of|getDefault) .*"
                      + "|java/util/Collections\\.shuffle \\(Ljava/util/List;\\)V"),
              "Take a RandomGenerator as a parameter."),
          new MemberRule(
              ClassRules::isInCore,
              Pattern.compile(
                  "java/util/(?:Set|Map)\\.(?:of|ofEntries|copyOf) .*"
                      + "|java/util/stream/Collectors\\.toUnmodifiable(?:Set|Map) .*"
                      + "|java/lang/System\\.identityHashCode .*"),
              "The iteration order differs between runs; use a sorted or linked collection."),
          new MemberRule(
              ClassRules::isInCore,
              Pattern.compile(
                  "java/lang/System\\.(?:getenv|getProperty|getProperties"
                      + "|getLogger|in|out|err|exit|load|loadLibrary) .*"),
              "core does not access its process; take a parameter instead."));

  private ClassRules() {}

  static List<Finding> check(Bytecode bytecode) {
    var findings = new ArrayList<Finding>();
    for (var rule : CLASS_RULES) {
      if (rule.applies().test(bytecode)) {
        bytecode.classes().stream()
            .filter(rule.banned().asMatchPredicate())
            .forEach(name ->
                findings.add(
                    new Finding(
                        bytecode.file(),
                        bytecode.lineOf(member ->
                            member.owner().equals(name)
                                || member.descriptor().contains("L" + name + ";")),
                        name.replace('/', '.') + ": " + rule.advice())));
      }
    }
    for (var rule : MEMBER_RULES) {
      if (rule.applies().test(bytecode)) {
        bytecode.members().stream()
            .filter(member -> rule.banned().asMatchPredicate().test(signature(member)))
            .forEach(member ->
                findings.add(
                    new Finding(
                        bytecode.file(),
                        bytecode.lineOf(member::equals),
                        member.owner().replace('/', '.')
                            + "."
                            + member.name()
                            + ": "
                            + rule.advice())));
      }
    }
    return findings;
  }

  /// @param names internal class names without `dev/verdigris/`
  private static Predicate<Bytecode> allExcept(String... names) {
    return bytecode -> !List.of(names).contains(bytecode.name().replace("dev/verdigris/", ""));
  }

  private static boolean canUseBase(Bytecode bytecode) {
    return !isInCore(bytecode) && !bytecode.module().equals("clients/java");
  }

  private static boolean isInCore(Bytecode bytecode) {
    return bytecode.module().equals("engine/core");
  }

  /// Returns whether the simulator must be able to replay a class from a seed.
  private static boolean isSimulated(Bytecode bytecode) {
    return isInCore(bytecode) || bytecode.module().equals("engine/discovery");
  }

  private static String signature(Bytecode.Member member) {
    return member.owner() + "." + member.name() + " " + member.descriptor();
  }
}
