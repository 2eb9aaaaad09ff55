package dev.verdigris.script;

/// An assignable location: a variable or one of its elements.
interface Location {
  Value value();

  void put(Value changed);

  boolean isConstant();

  /// A temporary value. Assignments to it are discarded.
  record Temporary(Value value) implements Location {
    @Override
    public void put(Value changed) {
      // The script has no way to read the new value.
    }

    @Override
    public boolean isConstant() {
      return false;
    }
  }
}
