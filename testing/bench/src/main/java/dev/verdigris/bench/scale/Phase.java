package dev.verdigris.bench.scale;

/// The phases of an [Experiment], in order.
enum Phase {
  JOIN("join"),
  IDLE("idle"),
  WRITES("writes"),
  WRITES_WITH_OWN_CPUS("writes with own CPUs"),
  CRASHES("crashes"),
  SHORT_PARTITION("short partition"),
  LONG_PARTITION("long partition");

  private final String title;

  Phase(String title) {
    this.title = title;
  }

  @Override
  public String toString() {
    return title;
  }
}
