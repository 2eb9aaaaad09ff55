package dev.verdigris.discovery.model;

import dev.verdigris.text.Secrets;

/// The state of a health check.
///
/// @param id unique among the checks of one node
/// @param serviceId the instance that the check belongs to; empty for a check of the node
/// @param type `http`, `tcp`, `grpc`, `ttl`, `script`, `maintenance` or `mirrored`; empty if unknown
/// @param changedAtMillis the Unix time of the last change of status; 0 if unknown
/// @param definition how to probe an external service, as a JSON object; otherwise empty
/// @param peerProbe how peers can run the check, in a compact form; empty if they cannot
public record Check(
    String id,
    String name,
    String serviceId,
    String type,
    Status status,
    String output,
    String notes,
    long changedAtMillis,
    String definition,
    String peerProbe) {
  /// The ID of the check that each node derives from its own membership view.
  public static final String LIVENESS_ID = "serfHealth";

  /// The type of the checks that Consul runs, and whose state is mirrored.
  public static final String MIRRORED_TYPE = "mirrored";

  public static final String NODE_MAINTENANCE_ID = "_node_maintenance";

  /// Followed by the ID of the instance.
  public static final String SERVICE_MAINTENANCE_PREFIX = "_service_maintenance:";

  /// Followed by the ID of an instance that peers cannot reach. Each node derives this check too.
  public static final String REACHABILITY_PREFIX = "_reachability:";

  /// Followed by the ID of an instance that is the row of a query.
  public static final String ROW_STATUS_PREFIX = "_row_status:";

  private static final int SUMMARY_CHARS_MAX = 256;

  /// Creates a check that peers cannot run.
  public Check(
      String id,
      String name,
      String serviceId,
      String type,
      Status status,
      String output,
      String notes,
      long changedAtMillis,
      String definition) {
    this(id, name, serviceId, type, status, output, notes, changedAtMillis, definition, "");
  }

  /// Creates a check without a definition.
  public Check(
      String id,
      String name,
      String serviceId,
      String type,
      Status status,
      String output,
      String notes,
      long changedAtMillis) {
    this(id, name, serviceId, type, status, output, notes, changedAtMillis, "");
  }

  /// Returns the ID of the maintenance check of an instance, or of the node if the ID is empty.
  public static String maintenanceId(String serviceId) {
    return serviceId.isEmpty() ? NODE_MAINTENANCE_ID : SERVICE_MAINTENANCE_PREFIX + serviceId;
  }

  /// Returns whether each node derives the check with this ID from liveness or reachability.
  public static boolean isDerived(String id) {
    return id.equals(LIVENESS_ID) || id.startsWith(REACHABILITY_PREFIX);
  }

  public static String maintenanceName(String serviceId) {
    return serviceId.isEmpty() ? "Node Maintenance Mode" : "Service Maintenance Mode";
  }

  /// Returns the critical check with which a node leaves an instance out of its answers.
  public static Check unreachable(String serviceId, String output) {
    return new Check(
        REACHABILITY_PREFIX + serviceId,
        "Reachability",
        serviceId,
        "",
        Status.CRITICAL,
        output,
        "",
        0);
  }

  /// Returns the check of [#unreachable] for an instance whose node is silent.
  public static Check unconfirmed(String serviceId) {
    return unreachable(
        serviceId,
        "Neither its agent nor a peer confirms that the instance works; see verdigris service"
            + " explain");
  }

  /// Returns the check that shows the status of a row, for the clients that look only at checks.
  public static Check ofRow(String query, String serviceId, Status status) {
    String output = "Its row in the query " + query + " has this status";
    return new Check(
        ROW_STATUS_PREFIX + serviceId, "Row Status", serviceId, "sql", status, output, "", 0);
  }

  /// Returns a check without output or notes.
  public static Check of(String id, String serviceId, Status status) {
    return new Check(id, id, serviceId, "", status, "", "", 0);
  }

  public Check withState(Status newStatus, String newOutput, long newChangedAtMillis) {
    return new Check(
        id,
        name,
        serviceId,
        type,
        newStatus,
        newOutput,
        notes,
        newChangedAtMillis,
        definition,
        peerProbe);
  }

  public Check withIds(String newId, String newServiceId) {
    return new Check(
        newId,
        name,
        newServiceId,
        type,
        status,
        output,
        notes,
        changedAtMillis,
        definition,
        peerProbe);
  }

  public Check withPeerProbe(String probe) {
    return new Check(
        id, name, serviceId, type, status, output, notes, changedAtMillis, definition, probe);
  }

  /// Returns the output, or the reason for a maintenance, with URLs redacted as in the log. The rows of Consul
  /// and of earlier releases are not redacted yet.
  public String detail() {
    return Secrets.redactUrls(isMaintenance() ? notes : output);
  }

  /// Returns the start of [#detail], without line breaks and other control characters.
  public String summary() {
    var line = new StringBuilder();
    String text = detail().strip();
    for (int count = 0; count < SUMMARY_CHARS_MAX && line.length() < text.length(); count++) {
      int next = text.codePointAt(line.length());
      line.appendCodePoint(Character.isISOControl(next) ? ' ' : next);
    }
    return line.length() < text.length() ? line + "..." : line.toString();
  }

  public boolean isMaintenance() {
    return id.equals(NODE_MAINTENANCE_ID) || id.startsWith(SERVICE_MAINTENANCE_PREFIX);
  }

  public boolean isMirrored() {
    return type.equals(MIRRORED_TYPE);
  }
}
