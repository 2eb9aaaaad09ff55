package dev.verdigris.script;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;

/// Estimates the heap memory of a running script, and reports it to its [MemoryAccount].
///
/// Like a garbage collector, it measures the reachable values again whenever the script has
/// allocated a quarter of their size. A string counts once for each reference to it, because
/// formatting an array repeats it that often.
final class HeapMeter {
  /// A value and the reference to it, without its content.
  static final int VALUE_BYTES = 32;

  /// The output buffer grows by doubling, and is finally copied as a string and as UTF-8.
  private static final int BYTES_PER_OUTPUT_CHAR = 4;

  private static final long MEASURE_AFTER_BYTES_MIN = 256 << 10;

  private final MemoryAccount account;
  private final StringBuilder output;
  private final ArrayDeque<Scope> scopes = new ArrayDeque<>();
  private long temporaryBytes;
  private long bytesUntilMeasurement = MEASURE_AFTER_BYTES_MIN;

  HeapMeter(MemoryAccount account, StringBuilder output) {
    this.account = account;
    this.output = output;
  }

  void enter(Scope scope) {
    scopes.push(scope);
  }

  void leave() {
    scopes.pop();
  }

  /// Returns the argument for [#release].
  long mark() {
    return temporaryBytes;
  }

  /// Declares that the values allocated since [#mark] are now either in variables or unreachable.
  void release(long mark) {
    temporaryBytes = mark;
  }

  /// Accounts for a new value that is not in a variable yet.
  ///
  /// @throws ScriptException if the budget is exhausted
  void allocate(long bytes, Position at) {
    temporaryBytes += bytes;
    bytesUntilMeasurement -= bytes;
    if (bytesUntilMeasurement < 0) {
      long total = temporaryBytes + (long) BYTES_PER_OUTPUT_CHAR * output.length();
      Set<Scope> seen = Collections.newSetFromMap(new IdentityHashMap<>());
      for (Scope scope : scopes) {
        total += bytes(scope, seen);
      }
      bytesUntilMeasurement = Math.max(MEASURE_AFTER_BYTES_MIN, total / 4);
      account.setValueBytes(total, at);
    }
  }

  /// Accounts for text that is about to be appended to the output.
  void write(int chars, Position at) {
    long mark = mark();
    allocate((long) BYTES_PER_OUTPUT_CHAR * chars, at);
    release(mark);
  }

  /// Returns the size of a value without the values that it contains. Query results are accounted
  /// for when they are read.
  static long ownBytes(Value value) {
    return VALUE_BYTES
        + switch (value) {
          case Value.Text(String text) -> (long) Character.BYTES * text.length();
          case Value.Blob(byte[] bytes) -> bytes.length;
          case Value.ObjectMap(var fields) -> {
            long bytes = 0;
            for (String key : fields.keySet()) {
              bytes += VALUE_BYTES + (long) Character.BYTES * key.length();
            }
            yield bytes;
          }
          case Value _ -> 0;
        };
  }

  private static long bytes(Scope innermost, Set<Scope> seen) {
    long bytes = 0;
    for (Scope scope = innermost; scope != null && seen.add(scope); scope = scope.outer()) {
      for (Scope.Variable variable : scope.variables()) {
        bytes += bytes(variable.value(), seen);
      }
    }
    return bytes;
  }

  private static long bytes(Value value, Set<Scope> seen) {
    long bytes = ownBytes(value);
    switch (value) {
      case Value.Array(var items) -> {
        for (Value item : items) {
          bytes += bytes(item, seen);
        }
      }
      case Value.ObjectMap(var fields) -> {
        for (Value field : fields.values()) {
          bytes += bytes(field, seen);
        }
      }
      case Value.Function function -> {
        Scope captured = function.captured();
        bytes += captured == null ? 0 : bytes(captured, seen);
      }
      case Value _ -> {}
    }
    return bytes;
  }
}
