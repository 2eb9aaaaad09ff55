package dev.verdigris.script;

/// Where a value stands while a script changes it: a variable, or a part of one.
interface Place {
  Value value();

  void put(Value changed);

  boolean isConstant();

  /// A value that stands nowhere: what becomes of it is lost.
  record Nowhere(Value value) implements Place {
    @Override
    public void put(Value changed) {
      // Nobody could read it.
    }

    @Override
    public boolean isConstant() {
      return false;
    }
  }
}
