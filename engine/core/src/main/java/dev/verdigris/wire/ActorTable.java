package dev.verdigris.wire;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.MalformedMessageException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// The table of actor IDs in one message. Each ID is written once, in front of the fields that
/// refer to it by index.
final class ActorTable {
  private final List<ActorId> inOrder = new ArrayList<>();

  /// Never iterated, so its order cannot affect the encoding.
  private final Map<ActorId, Integer> numbers = new HashMap<>();

  /// The number of leading entries that the reader already knows and that are not written.
  private final int implicitCount;

  /// @param known actors that appear elsewhere in the message; they get the first indexes
  ActorTable(ActorId... known) {
    for (ActorId actor : known) {
      numberOf(actor);
    }
    implicitCount = inOrder.size();
  }

  /// Returns the index of `actor`, assigned from 0 in order of first use.
  int numberOf(ActorId actor) {
    Integer known = numbers.get(actor);
    if (known != null) {
      return known;
    }
    int number = inOrder.size();
    inOrder.add(actor);
    numbers.put(actor, number);
    return number;
  }

  void write(WireWriter out) {
    out.varint(inOrder.size() - implicitCount);
    for (ActorId actor : inOrder.subList(implicitCount, inOrder.size())) {
      SwimCodec.writeActor(out, actor);
    }
  }

  /// @param max the most entries allowed, which is the most references that the message can contain
  static ActorId[] read(WireReader in, int max, ActorId... known) throws MalformedMessageException {
    int count = in.count(max, ActorId.BYTES, "actors");
    ActorId[] actors = Arrays.copyOf(known, known.length + count);
    for (int i = known.length; i < actors.length; i++) {
      actors[i] = SwimCodec.readActor(in);
    }
    return actors;
  }

  static ActorId readReference(WireReader in, ActorId[] actors) throws MalformedMessageException {
    long number = in.varint("actor index");
    if (number < 0 || number >= actors.length) {
      throw new MalformedMessageException("actor index", number);
    }
    return actors[(int) number];
  }
}
