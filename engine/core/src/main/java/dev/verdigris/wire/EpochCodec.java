package dev.verdigris.wire;

import dev.verdigris.model.ActorId;
import dev.verdigris.model.Epoch;
import dev.verdigris.model.MalformedMessageException;
import java.util.ArrayList;
import java.util.List;

/// Encodes and decodes lists of epochs, which refer to the actor table of their message.
final class EpochCodec {
  private static final int EPOCH_BYTES_MIN = 4;

  private EpochCodec() {}

  /// Writes the epochs after an actor table of their own.
  static void writeWithActors(WireWriter out, List<Epoch> epochs) {
    var actors = new ActorTable();
    epochs.forEach(epoch -> actors.numberOf(epoch.actor()));
    actors.write(out);
    write(out, actors, epochs);
  }

  static List<Epoch> readWithActors(WireReader in) throws MalformedMessageException {
    return read(in, ActorTable.read(in, WireFormat.EPOCHS_PER_MESSAGE_MAX));
  }

  static void write(WireWriter out, ActorTable actors, List<Epoch> epochs) {
    out.count(epochs.size(), WireFormat.EPOCHS_PER_MESSAGE_MAX, "epochs");
    for (Epoch epoch : epochs) {
      out.varint(actors.numberOf(epoch.actor()));
      out.counter(epoch.id(), "epoch ID");
      out.counter(epoch.first(), "first version of an epoch");
      out.counter(epoch.last() - epoch.first(), "versions of an epoch");
    }
  }

  static List<Epoch> read(WireReader in, ActorId[] actors) throws MalformedMessageException {
    int count = in.count(WireFormat.EPOCHS_PER_MESSAGE_MAX, EPOCH_BYTES_MIN, "epochs");
    var epochs = new ArrayList<Epoch>(count);
    for (int i = 0; i < count; i++) {
      ActorId actor = ActorTable.readReference(in, actors);
      long id = in.counter("epoch ID");
      long first = in.counter("first version of an epoch");
      long last = first + in.counter("versions of an epoch");
      if (first == 0 || last > WireFormat.COUNTER_MAX) {
        throw new MalformedMessageException("epoch with first version", first);
      }
      epochs.add(new Epoch(actor, id, first, last));
    }
    return epochs;
  }
}
