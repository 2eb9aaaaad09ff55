package dev.verdigris.discovery.model;

/// The outcome of one probe.
///
/// @param summary what was probed, and what happened
/// @param body the start of what the target sent; empty if there is none
public record ProbeResult(Status status, String summary, String body) {

  /// Returns the text for the check's output, in Consul's format.
  public String output() {
    return body.isEmpty() || summary.isEmpty() ? summary + body : summary + " Output: " + body;
  }
}
