package dev.verdigris.discovery.tables;

/// Where an instance or a check was defined.
public enum Origin {
  /// Registered through an API or the command line.
  API("api"),
  /// Defined in the configuration or in a definition file.
  FILE("file"),
  /// Written for a host that does not run discovery.
  EXTERNAL(""),
  /// Read from the tables of Consul sync. Never stored.
  IMPORTED("");

  private final String label;

  Origin(String label) {
    this.label = label;
  }

  static Origin parse(String label) {
    return label.equals(API.label) ? API : label.equals(FILE.label) ? FILE : EXTERNAL;
  }

  String label() {
    return label;
  }
}
