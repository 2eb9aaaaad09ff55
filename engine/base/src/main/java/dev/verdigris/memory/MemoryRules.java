package dev.verdigris.memory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.Properties;

/// The sizes in the resource `memory-rules`, which explains them. The launcher reads the same file.
record MemoryRules(long fullLimitBytes, long smallLimitBytes, int smallValueBudgetBytes) {
  static MemoryRules load() {
    try (var in = MemoryRules.class.getResourceAsStream("memory-rules")) {
      var rules = new Properties();
      rules.load(Objects.requireNonNull(in));
      return new MemoryRules(
          Long.parseLong(rules.getProperty("full_limit_mib")) << 20,
          Long.parseLong(rules.getProperty("small_limit_mib")) << 20,
          Integer.parseInt(rules.getProperty("small_value_budget_mib")) << 20);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
