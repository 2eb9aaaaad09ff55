package dev.verdigris.script;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The variables of a block, which shadow those of the same name in enclosing blocks.
final class Scope {
  private final @Nullable Scope outer;
  private final Map<String, Variable> variables = new HashMap<>();

  Scope(@Nullable Scope outer) {
    this.outer = outer;
  }

  @Nullable Scope outer() {
    return outer;
  }

  Collection<Variable> variables() {
    return variables.values();
  }

  void declare(String name, Value value, boolean isConstant) {
    variables.put(name, new Variable(value, isConstant));
  }

  @Nullable Variable find(String name) {
    for (Scope scope = this; scope != null; scope = scope.outer) {
      Variable variable = scope.variables.get(name);
      if (variable != null) {
        return variable;
      }
    }
    return null;
  }

  /// A variable and its current value.
  static final class Variable implements Location {
    private final boolean isConstant;
    private Value value;

    private Variable(Value value, boolean isConstant) {
      this.value = value;
      this.isConstant = isConstant;
    }

    @Override
    public Value value() {
      return value;
    }

    @Override
    public void put(Value changed) {
      value = changed;
    }

    @Override
    public boolean isConstant() {
      return isConstant;
    }
  }
}
