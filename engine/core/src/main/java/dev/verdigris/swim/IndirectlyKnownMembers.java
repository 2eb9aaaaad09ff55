package dev.verdigris.swim;

import org.jspecify.annotations.Nullable;

/// The members that have never contacted this node directly, oldest first. The list is intrusive,
/// because in a large cluster it contains almost every member.
final class IndirectlyKnownMembers {
  private @Nullable Member first;
  private @Nullable Member last;

  @Nullable Member first() {
    return first;
  }

  /// @param member must not already be in the list
  void add(Member member) {
    member.previousIndirect = last;
    if (last == null) {
      first = member;
    } else {
      last.nextIndirect = member;
    }
    last = member;
  }

  /// Does nothing if the member is not in the list.
  void remove(Member member) {
    Member before = member.previousIndirect;
    Member after = member.nextIndirect;
    if (before == null && first != member) {
      return;
    }
    if (before == null) {
      first = after;
    } else {
      before.nextIndirect = after;
    }
    if (after == null) {
      last = before;
    } else {
      after.previousIndirect = before;
    }
    member.previousIndirect = null;
    member.nextIndirect = null;
  }
}
