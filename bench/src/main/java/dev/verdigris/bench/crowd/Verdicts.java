package dev.verdigris.bench.crowd;

/// A number of suspicions, and of declarations that a node is down.
record Verdicts(int suspected, int down) {
  static final Verdicts NONE = new Verdicts(0, 0);

  Verdicts plus(int moreSuspected, int moreDown) {
    return new Verdicts(suspected + moreSuspected, down + moreDown);
  }

  @Override
  public String toString() {
    return suspected + " / " + down;
  }
}
