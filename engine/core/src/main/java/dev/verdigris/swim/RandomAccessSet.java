package dev.verdigris.swim;

import dev.verdigris.model.ActorId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// An unordered set of members that supports removal and random sampling without a full scan. A
/// member can be in only one such set at a time.
final class RandomAccessSet {
  private final List<Member> members = new ArrayList<>();

  int size() {
    return members.size();
  }

  /// Returns a view of the members, in an order that sampling changes.
  List<Member> members() {
    return Collections.unmodifiableList(members);
  }

  /// Returns the number of members that should be running.
  int expectedCount() {
    int expected = 0;
    for (Member member : members) {
      expected += member.isExpected() ? 1 : 0;
    }
    return expected;
  }

  void add(Member member) {
    member.setIndex = members.size();
    members.add(member);
  }

  void remove(Member member) {
    swap(member.setIndex, members.size() - 1);
    members.removeLast();
  }

  /// Returns a uniform random sample of at most `count` distinct members.
  ///
  /// @param except an actor to exclude
  List<Member> sample(int count, @Nullable ActorId except, RandomGenerator random) {
    var sampled = new ArrayList<Member>(Math.min(count, members.size()));
    for (int i = 0; i < members.size() && sampled.size() < count; i++) {
      swap(i, i + random.nextInt(members.size() - i));
      Member member = members.get(i);
      if (!member.actor().equals(except)) {
        sampled.add(member);
      }
    }
    return sampled;
  }

  private void swap(int a, int b) {
    Member first = members.get(a);
    Member second = members.get(b);
    members.set(a, second);
    members.set(b, first);
    second.setIndex = a;
    first.setIndex = b;
  }
}
