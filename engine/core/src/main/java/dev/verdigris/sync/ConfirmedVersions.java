package dev.verdigris.sync;

import dev.verdigris.model.DbVersion;
import dev.verdigris.model.RangeSet;

/// The local versions that some peer is known to have stored, from syncs and acknowledgments since this
/// node started. Broadcasts are not acknowledged, so peers usually have more. Confined to the event loop.
public final class ConfirmedVersions {
  /// Beyond this many ranges, further gaps of peers are ignored.
  private static final int RANGES_MAX = 1_024;

  private RangeSet confirmed = RangeSet.EMPTY;
  private boolean hasPeerState;

  ConfirmedVersions() {}

  /// Records all the local versions that a peer has.
  void onPeerState(RangeSet stored) {
    hasPeerState = true;
    add(stored);
  }

  public void add(RangeSet stored) {
    RangeSet all = confirmed.plus(stored);
    confirmed = all.rangeCount() > RANGES_MAX ? confirmed : all;
  }

  /// Returns whether a peer has reported its versions. Until then, nothing is known about earlier runs.
  public boolean hasPeerState() {
    return hasPeerState;
  }

  /// Returns the versions up to `head` that no peer has confirmed.
  public RangeSet unconfirmed(DbVersion head) {
    return head.value() == 0 ? RangeSet.EMPTY : RangeSet.of(1, head.value()).minus(confirmed);
  }
}
