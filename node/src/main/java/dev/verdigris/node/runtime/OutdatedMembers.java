package dev.verdigris.node.runtime;

import dev.verdigris.node.loop.Loop;
import dev.verdigris.protocol.ReleaseMark;
import dev.verdigris.statemachine.NodeStateMachine;
import dev.verdigris.swim.MemberView;
import java.util.List;

/// Finds the members that run version 0.1.0, which restrict the DDL of this node's clients.
final class OutdatedMembers {
  private OutdatedMembers() {}

  /// Returns their addresses. It waits for the event loop, which never waits for the writer.
  static List<String> of(Loop loop) {
    try {
      List<MemberView> members = loop.inspect(NodeStateMachine::members);
      return members == null ? List.of() : among(members);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt(); // the node is stopping
      return List.of();
    }
  }

  /// Members that are down do not count. They may never return, and lose no data if they do.
  static List<String> among(List<MemberView> members) {
    return members.stream()
        .filter(member -> member.liveness().isActive())
        .map(MemberView::identity)
        .filter(identity -> !ReleaseMark.isOn(identity.generation()))
        .map(identity -> identity.address().toString())
        .sorted()
        .toList();
  }
}
