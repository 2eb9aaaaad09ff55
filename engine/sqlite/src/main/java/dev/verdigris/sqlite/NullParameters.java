package dev.verdigris.sqlite;

import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.function.LongSupplier;

/// Parameters of a statement that get a number for each run that finds them NULL.
final class NullParameters {
  private final List<Integer> parameters;
  private final LongSupplier numbers;
  private final BitSet given = new BitSet();

  NullParameters(Collection<Integer> parameters, LongSupplier numbers) {
    this.parameters = List.copyOf(parameters);
    this.numbers = numbers;
  }

  /// Binds a number where nothing else is bound.
  @FunctionalInterface
  interface Binding {
    void bind(int parameter, long number);
  }

  void fill(Binding binding) {
    for (int parameter : parameters) {
      if (!given.get(parameter)) {
        binding.bind(parameter, numbers.getAsLong());
      }
    }
  }

  void bound(int parameter, boolean toNull) {
    given.set(parameter, !toNull);
  }

  void clear() {
    given.clear();
  }
}
