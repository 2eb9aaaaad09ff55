package dev.verdigris.bench.discovery;

/// The workloads, in the order in which they run.
public enum Workload {
  COLD("cold"),
  DNS("dns"),
  HEALTH_3("health-3"),
  HEALTH_100("health-100"),
  POLICY("policy"),
  PROPAGATION("propagation"),
  WATCHERS("watchers"),
  FAILOVER("failover"),
  CHECKS("checks"),
  CGROUP("cgroup"),
  LARGE_SERVICE("large-service"),
  CATALOG_SIZE("catalog-size"),
  CATALOG_REGISTER("catalog-register"),
  CATALOG_JOIN("catalog-join"),
  HISTORY("history"),
  STALE_RETURN("stale-return");

  private final String label;

  Workload(String label) {
    this.label = label;
  }

  /// Returns the name on the command line and in the report.
  public String label() {
    return label;
  }

  /// @throws IllegalArgumentException if no workload has this label
  public static Workload parse(String label) {
    for (Workload workload : values()) {
      if (workload.label.equals(label)) {
        return workload;
      }
    }
    throw new IllegalArgumentException("unknown workload " + label + "; --list prints the names");
  }
}
