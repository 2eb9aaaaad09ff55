package dev.verdigris.sqlite;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Registers the Java code that SQLite calls on a [Connection], and owns its native stubs.
final class CallbackRegistry {
  private final ConnectionHandle handle;
  private final ConnectionErrors errors;
  private final UpcallFailures upcallFailures;
  private final List<UpcallTarget> upcallTargets = new ArrayList<>();
  private @Nullable ConnectionUpcalls upcalls;

  CallbackRegistry(
      ConnectionHandle handle, ConnectionErrors errors, UpcallFailures upcallFailures) {
    this.handle = handle;
    this.errors = errors;
    this.upcallFailures = upcallFailures;
  }

  void createFunction(
      String name, int argumentCount, Set<FunctionFlag> flags, ScalarFunction function) {
    int bits = 0;
    for (FunctionFlag flag : flags) {
      bits |= flag.bit;
    }
    ScalarUpcall upcall = ScalarUpcall.of(function, upcallFailures);
    upcallTargets.add(upcall);
    try (Arena text = Arena.ofConfined()) {
      MemorySegment utf8 = text.allocateFrom(name, StandardCharsets.UTF_8);
      errors.check(Native.createFunction(handle.require(), utf8, argumentCount, bits, upcall.stub));
    }
  }

  void createAggregate(String name, AggregateFunction function) {
    AggregateUpcall upcall = AggregateUpcall.of(function, upcallFailures);
    upcallTargets.add(upcall);
    try (Arena text = Arena.ofConfined()) {
      MemorySegment utf8 = text.allocateFrom(name, StandardCharsets.UTF_8);
      errors.check(
          Native.createAggregate(handle.require(), utf8, FunctionFlag.INNOCUOUS.bit, upcall));
    }
  }

  void createCollation(String name, Comparator<String> order) {
    CollationUpcall upcall = CollationUpcall.of(order);
    upcallTargets.add(upcall);
    try (Arena text = Arena.ofConfined()) {
      MemorySegment utf8 = text.allocateFrom(name, StandardCharsets.UTF_8);
      errors.check(Native.createCollation(handle.require(), utf8, upcall.stub));
    }
  }

  void createTableFunction(String name, TableFunction function) {
    TableModule module = TableModule.of(function, upcallFailures);
    upcallTargets.add(module);
    try (Arena text = Arena.ofConfined()) {
      MemorySegment utf8 = text.allocateFrom(name, StandardCharsets.UTF_8);
      errors.check(Native.createModule(handle.require(), utf8, module.struct));
    }
  }

  /// Returns the authorizer, progress and commit callbacks, which are created on first use.
  ConnectionUpcalls upcalls() {
    ConnectionUpcalls current = upcalls;
    if (current == null) {
      current = ConnectionUpcalls.of(upcallFailures);
      upcallTargets.add(current);
      upcalls = current;
    }
    return current;
  }

  /// Call this only after the connection has closed, because SQLite holds pointers to the stubs.
  void releaseAll() {
    upcallTargets.forEach(UpcallTarget::release);
  }
}
