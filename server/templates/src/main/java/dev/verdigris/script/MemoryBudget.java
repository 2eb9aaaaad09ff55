package dev.verdigris.script;

import dev.verdigris.memory.MemoryPlan;
import dev.verdigris.memory.MemoryUse;

/// The heap memory that scripts share. Implementations are thread-safe.
public interface MemoryBudget {
  /// Allows each script a quarter of the heap, for a process that has no other work.
  MemoryBudget STANDALONE =
      new MemoryBudget() {
        @Override
        public boolean tryResize(long fromBytes, long toBytes) {
          return toBytes <= bytesMax();
        }

        @Override
        public long bytesMax() {
          return MemoryPlan.PROCESS.limitBytes(MemoryUse.SESSIONS);
        }

        @Override
        public String advice() {
          return "raise the heap size with VERDIGRIS_JAVA_OPTS=-Xmx…";
        }
      };

  /// Changes the reservation of one script.
  ///
  /// @return false, with nothing changed, if there is not enough memory for it to grow
  boolean tryResize(long fromBytes, long toBytes);

  long bytesMax();

  /// Returns how an operator increases the budget.
  String advice();
}
