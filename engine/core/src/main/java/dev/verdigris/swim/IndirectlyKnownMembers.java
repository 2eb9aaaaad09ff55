package dev.verdigris.swim;

import org.jspecify.annotations.Nullable;

/// Members that never spoke to us, the one that we heard of first in front. They are linked to each
/// other, because in a large cluster that is nearly everybody.
final class IndirectlyKnownMembers {
  private @Nullable Member first;
  private @Nullable Member last;

  @Nullable Member first() {
    return first;
  }

  /// @param member not in the list
  void add(Member member) {
    member.heardOfBefore = last;
    if (last == null) {
      first = member;
    } else {
      last.heardOfAfter = member;
    }
    last = member;
  }

  /// Does nothing if the member is not in the list.
  void remove(Member member) {
    Member before = member.heardOfBefore;
    Member after = member.heardOfAfter;
    if (before == null && first != member) {
      return;
    }
    if (before == null) {
      first = after;
    } else {
      before.heardOfAfter = after;
    }
    if (after == null) {
      last = before;
    } else {
      after.heardOfBefore = before;
    }
    member.heardOfBefore = null;
    member.heardOfAfter = null;
  }
}
