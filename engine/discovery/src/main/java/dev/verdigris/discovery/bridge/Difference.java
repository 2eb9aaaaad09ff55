package dev.verdigris.discovery.bridge;

import java.util.ArrayList;
import java.util.List;

/// Tracks which side is ahead for one key. Confined to the bridge's thread.
///
/// The source and the target show the same sequence of values, at different times. If the source
/// shows a value first, this gateway may write it. If the target does, another gateway has a later
/// view, and the key is *contested*: this gateway leaves it alone until its source has shown the same
/// values, or is known to be current.
final class Difference {
  private static final int LEAD_MAX = 64;

  /// The values that only the side that is ahead has shown, oldest first.
  private final List<Row> lead = new ArrayList<>();

  boolean isContested;

  /// Whether this gateway has written the row, and has not seen the result yet.
  boolean isWritten;

  /// The writes since the source last changed.
  int attempts;

  /// Why the target rejected the last write; empty if it did not, or the source has changed since.
  String rejection = "";

  /// When the difference arose, was contested or was written.
  long sinceNanos;

  Difference(long now) {
    sinceNanos = now;
  }

  void onSource(Row value) {
    attempts = 0;
    rejection = "";
    if (!isContested) {
      extendLead(value);
    } else if (reduceLead(value)) {
      isContested = !lead.isEmpty();
    }
  }

  void onTarget(Row value, long now) {
    isWritten = false;
    if (isContested || !reduceLead(value)) {
      contest(value, now);
    }
  }

  /// Records that the target's value may be newer than the source's.
  void contest(Row target, long now) {
    if (!isContested) {
      lead.clear();
    }
    extendLead(target);
    isContested = true;
    isWritten = false;
    sinceNanos = now;
  }

  /// Records that the source's value is known to be current.
  void confirm(Row source) {
    lead.clear();
    lead.add(source);
    isContested = false;
  }

  private void extendLead(Row value) {
    lead.add(value);
    lead.subList(0, Math.max(0, lead.size() - LEAD_MAX)).clear();
  }

  private boolean reduceLead(Row value) {
    int reached = lead.indexOf(value);
    lead.subList(0, reached + 1).clear();
    return reached >= 0;
  }
}
