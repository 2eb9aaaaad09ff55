package dev.verdigris.sqlite;

import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.function.LongSupplier;

/// Binds a generated number, on each execution, to those of the given parameters that are NULL.
final class NullParameters {
  private final List<Integer> parameters;
  private final LongSupplier generator;
  private final BitSet boundByCaller = new BitSet();

  NullParameters(Collection<Integer> parameters, LongSupplier generator) {
    this.parameters = List.copyOf(parameters);
    this.generator = generator;
  }

  /// Binds a generated number to one parameter.
  @FunctionalInterface
  interface Binding {
    void bind(int parameter, long number);
  }

  void fill(Binding binding) {
    for (int parameter : parameters) {
      if (!boundByCaller.get(parameter)) {
        binding.bind(parameter, generator.getAsLong());
      }
    }
  }

  void recordBinding(int parameter, boolean toNull) {
    boundByCaller.set(parameter, !toNull);
  }

  void clear() {
    boundByCaller.clear();
  }
}
